# Begin with `swarmlab drill` on your stack file, which needs only one machine. This is for sweeps that need more.
# Needs a ReadWriteMany volume claim named swarmlab that holds a Linux `swarmlab` executable and a `scenarios` folder.
# The image's C library must be at least as new as the one that the executable was built with.
# kubernetes.sh runs the two Jobs in order and exits with the verdict. The reports are in the volume's `results` folder;
# delete it when you change the number of shards.
apiVersion: batch/v1
kind: Job
metadata:
  name: swarmlab-sweep
  labels: { stage: sweep }
spec:
  completionMode: Indexed
  completions: 4
  parallelism: 4
  # The replacement of an evicted pod resumes from the journal on the volume.
  backoffLimit: 4
  activeDeadlineSeconds: 7200
  template:
    spec:
      restartPolicy: Never
      containers:
        - name: sweep
          image: debian:stable-slim
          workingDir: /data
          env:
            - { name: SHARDS, value: "4" } # must equal `completions`
            - { name: SEEDS, value: "1..2000" }
          command: [bash, -c]
          args:
            # Statuses 1 (failed) and 3 (inconclusive) are left to the merge Job.
            - |
              ((shard = JOB_COMPLETION_INDEX + 1))
              ./swarmlab sweep scenarios --seeds "$SEEDS" --shard "$shard/$SHARDS" --jobs 2 \
                --json "results/shard-$shard.json" --shrink --out "results/failures-$shard" || [[ $? == [13] ]]
          resources:
            requests: { cpu: "2", memory: 512Mi }
          volumeMounts:
            - { name: data, mountPath: /data }
      volumes:
        - { name: data, persistentVolumeClaim: { claimName: swarmlab } }
---
apiVersion: batch/v1
kind: Job
metadata:
  name: swarmlab-merge
  labels: { stage: merge }
spec:
  backoffLimit: 0
  activeDeadlineSeconds: 1800
  template:
    spec:
      restartPolicy: Never
      containers:
        - name: merge
          image: debian:stable-slim
          workingDir: /data
          command: [bash, -c]
          args:
            - |
              ./swarmlab merge results/shard-*.json \
                --json results/sweep.json --junit results/junit.xml --report results/report.html
          volumeMounts:
            - { name: data, mountPath: /data }
      volumes:
        - { name: data, persistentVolumeClaim: { claimName: swarmlab } }
