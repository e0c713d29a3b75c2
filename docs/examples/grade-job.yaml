# A Kubernetes Job that grades a class with 'raftarium lab'. It needs an image with Go and
# raftarium, and a ReadWriteMany volume unless all pods run on one node. Keep the CPU limit and
# --jobs, because each pod otherwise starts one run for each core of its node.
apiVersion: batch/v1
kind: Job
metadata: {name: raft-lab}
spec:
  completionMode: Indexed
  completions: 120            # 30 students, 4 shards each
  parallelism: 16
  backoffLimitPerIndex: 0
  template:
    spec:
      restartPolicy: Never
      volumes: [{name: class, persistentVolumeClaim: {claimName: class}}]
      containers:
        - name: lab
          image: example.org/raft-lab
          volumeMounts: [{name: class, mountPath: /class}]
          resources: {limits: {cpu: 2}}
          command: [sh, -c]
          args:
            - i=$JOB_COMPLETION_INDEX; exec raftarium lab --jobs 2 --seeds 2000 --shard `expr $i % 4`/4
              --junit /class/$i.xml /class/`expr $i / 4`
