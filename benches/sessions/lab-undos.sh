#!/bin/sh
# A recorded lab with SIZE undos.
set -eu
{
  echo 'docker service create --name web --replicas 4 nginx:1.25'
  for i in $(seq "$SIZE"); do
    printf 'docker service scale -d web=%s\ndocker service update -d --label-add a=%s web\nundo\n' $((2 + i % 3)) "$i"
  done
} >lines
"$@" shell --record lab.rec <lines
