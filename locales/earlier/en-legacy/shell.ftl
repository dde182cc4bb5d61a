shell_expansion_limit = bash: Argument list too long (more than { $limit } bytes with variables and substitutions written out)
shell_variable_limit = all variables of this terminal are forgotten: they had more than { $limit } bytes
shell_tool_limit = { $name }: more than { $limit } bytes: no more is kept here
