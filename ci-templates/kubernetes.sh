#!/usr/bin/env bash
# Runs the Jobs of kubernetes.yml, which must be in the same folder, and exits with the status of the merge.
# The status is 2 if the sweep did not finish or the merge gave no verdict.
set -Eeuo pipefail
trap 'exit 2' ERR
manifest=$(dirname "$0")/kubernetes.yml

# Starts the Job of a stage and sets `state` to Complete or Failed. The Job's activeDeadlineSeconds limits the wait.
run() {
  kubectl apply -f "$manifest" -l "stage=$1"
  while :; do
    state=$(kubectl get "job/swarmlab-$1" -o 'jsonpath={.status.conditions[?(@.status=="True")].type}')
    case " $state " in
      *" Complete "*) state=Complete && return ;;
      *" Failed "*) state=Failed && return ;;
    esac
    sleep 5
  done
}

# A finished Job does not run again, so its old verdict would be reported.
kubectl delete -f "$manifest" --ignore-not-found --cascade=foreground

run sweep
if [ "$state" = Failed ]; then
  kubectl logs -l job-name=swarmlab-sweep --prefix || true
  echo "The sweep did not finish. See: kubectl describe job/swarmlab-sweep" >&2
  exit 2
fi

run merge
kubectl logs -l job-name=swarmlab-merge --tail=-1 || true
[ "$state" = Failed ] || exit 0
status=$(kubectl get pods -l job-name=swarmlab-merge -o 'jsonpath={.items[*].status.containerStatuses[0].state.terminated.exitCode}')
case $status in
  1 | 3) exit "$status" ;;
  *) echo "The merge gave no verdict. See: kubectl describe job/swarmlab-merge" >&2 && exit 2 ;;
esac
