#!/usr/bin/env bash
# Runs a sweep as a Slurm job array, merges the shards, and exits with the status of the merge.
# Begin with `swarmlab drill` on your stack file, which needs only one machine. This is for sweeps that need more.
# Start it in a folder that the compute nodes share, with swarmlab on the PATH:
#
#   SHARDS=16 CPUS=8 ./slurm.sh scenarios --seeds 1..100000
#
# SBATCH_PARTITION, SBATCH_ACCOUNT and SBATCH_TIMELIMIT apply as usual. A requeued task resumes where it stopped.
set -euo pipefail

job=$(sbatch --parsable --array="1-${SHARDS:-4}" --cpus-per-task="${CPUS:-1}" /dev/stdin "$@" <<'END'
#!/usr/bin/env bash
#SBATCH --job-name=swarmlab-sweep --requeue
results=results-$SLURM_ARRAY_JOB_ID shard=$SLURM_ARRAY_TASK_ID
# Statuses 1 (failed) and 3 (inconclusive) are left to the merge job.
swarmlab sweep "$@" --shard "$shard/$SLURM_ARRAY_TASK_MAX" --jobs "$SLURM_CPUS_PER_TASK" \
  --json "$results/shard-$shard.json" --shrink --out "$results/failures-$shard" || [[ $? == [13] ]]
END
)
job=${job%%;*}
results=results-$job
mkdir -p "$results"
echo "Submitted array $job. Reports will be in $results."

status=0
sbatch --quiet --wait --job-name=swarmlab-merge --dependency="afterany:$job" --output="$results/merge.log" --wrap \
  "swarmlab merge $results/shard-*.json --json $results/sweep.json --junit $results/junit.xml --report $results/report.html" ||
  status=$?
cat "$results/merge.log"
exit "$status"
