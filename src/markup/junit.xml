<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="{{ name }}">
{% for suite in suites %}
  <testsuite name="{{ suite.name }}" tests="{{ suite.cases | length }}" failures="{{ suite.failures }}" errors="{{ suite.errors }}">
  {% for case in suite.cases %}
    <testcase name="{{ case.name }}" classname="{{ suite.name }}"
    {%- if case.file %} file="{{ case.file }}" line="{{ case.line }}"{% endif %}
    {%- if case.seconds is not none %} time="{{ case.seconds }}"{% endif %}
    {%- if not case.tag and not case.output %}/>
    {% else %}>
      {%- if case.tag and case.details %}<{{ case.tag }} message="{{ case.message }}">{{ case.details }}</{{ case.tag }}>
      {%- elif case.tag %}<{{ case.tag }} message="{{ case.message }}"/>
      {%- endif %}
      {%- if case.output %}<system-out>{{ case.output }}</system-out>{% endif %}</testcase>
    {% endif %}
  {% endfor %}
  </testsuite>
{% endfor %}
</testsuites>
