# Valkey with asynchronous replicas, and a Sentinel beside each server.
apiVersion: v1
kind: Service
metadata: {name: valkey}
spec: {clusterIP: None, publishNotReadyAddresses: true, selector: {app: valkey}}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: valkey}
spec:
  serviceName: valkey
  replicas: 3
  selector: {matchLabels: {app: valkey}}
  template:
    metadata: {labels: {app: valkey}}
    spec:
      terminationGracePeriodSeconds: 3
      topologySpreadConstraints:
        - {maxSkew: 1, topologyKey: kubernetes.io/hostname, whenUnsatisfiable: DoNotSchedule, labelSelector: {matchLabels: {app: valkey}}}
      initContainers:
        - name: configure
          image: test.invalid/servers:1
          env: [{name: NAMESPACE, valueFrom: {fieldRef: {fieldPath: metadata.namespace}}}]
          command:
            - sh
            - -c
            - |
              until primary=$(nslookup -type=a valkey-0.valkey.$NAMESPACE.svc.cluster.local | grep -o '10\.244\.[0-9.]*'); do sleep 1; done
              printf '%s\n' 'protected-mode no' 'dir /data' 'repl-diskless-sync-delay 0' >/data/valkey.conf
              [ $(hostname) = valkey-0 ] || echo "replicaof $primary 6379" >>/data/valkey.conf
              printf '%s\n' 'protected-mode no' "sentinel monitor mymaster $primary 6379 2" \
                'sentinel down-after-milliseconds mymaster 1000' 'sentinel failover-timeout mymaster 3000' >/data/sentinel.conf
          volumeMounts: [{name: data, mountPath: /data}]
      containers:
        - name: valkey
          image: test.invalid/servers:1
          command: [valkey-server, /data/valkey.conf]
          ports: [{containerPort: 6379}]
          readinessProbe: {tcpSocket: {port: 6379}, periodSeconds: 1}
          volumeMounts: [{name: data, mountPath: /data}]
        - name: sentinel
          image: test.invalid/servers:1
          command: [valkey-server, /data/sentinel.conf, --sentinel]
          ports: [{containerPort: 26379}]
          volumeMounts: [{name: data, mountPath: /data}]
      volumes: [{name: data, emptyDir: {}}]
