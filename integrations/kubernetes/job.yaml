# A suite as an Indexed Job, a shard a pod. The claim `faultrig` holds the suite's file and gets the results;
# its access mode is ReadWriteMany, since the pods may be on several machines:
#   kubectl apply -f job.yaml
#   faultrig merge suites/*/latest/suite.json     # where the volume is mounted, when all pods have ended
apiVersion: batch/v1
kind: Job
metadata:
  name: faultrig
spec:
  completionMode: Indexed
  completions: 4
  parallelism: 4
  # An anomaly is a result: the pod has done its work. Others are started again and go on where they were.
  backoffLimit: 8
  template:
    spec:
      restartPolicy: Never
      containers:
        - name: faultrig
          image: faultrig   # made by the project's Dockerfile
          imagePullPolicy: IfNotPresent   # otherwise an image without a tag is always pulled
          workingDir: /work
          command: [/bin/sh, -c]
          args:
            - |
              faultrig suite suite.toml --resume --shard "hash:$((JOB_COMPLETION_INDEX + 1))/4" \
                --results "suites/$JOB_COMPLETION_INDEX"
              code=$?
              [ $code -le 2 ] && exit 0
              exit $code
          resources:
            requests:
              cpu: '2'
              memory: 2Gi
          # For live nodes on this pod; simulated cells need none of it.
          securityContext:
            privileged: true
          volumeMounts:
            - name: work
              mountPath: /work
      volumes:
        - name: work
          persistentVolumeClaim:
            claimName: faultrig
