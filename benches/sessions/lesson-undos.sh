#!/bin/sh
# A lesson in which the student changes something SIZE times, and undoes half of it. Each undo saves a version.
set -eu
{
  printf '\na\n2\ndocker service create --name web --replicas 4 nginx:1.25\ndocker service ps web\n\na\n2\n'
  for i in $(seq "$SIZE"); do
    printf 'docker service scale -d web=%s\ndocker service update -d --label-add a=%s web\nundo\n' $((2 + i % 3)) "$i"
  done
} >lines
"$@" learn spread-scale --plain --student s1 --record a.rec <lines
