apiVersion: v1
kind: Service
metadata: { name: etcd }
spec: { clusterIP: None, publishNotReadyAddresses: true, selector: { app: etcd } }
---
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: etcd }
spec:
  replicas: 1
  serviceName: etcd
  podManagementPolicy: Parallel
  selector: { matchLabels: { app: etcd } }
  template:
    metadata: { labels: { app: etcd } }
    spec:
      # Each server has a node to itself, so that a power cut spares the clients.
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - { topologyKey: kubernetes.io/hostname, labelSelector: {} }
      containers:
        - name: etcd
          image: example.com/etcd
          args:
            - --data-dir=/data/etcd
            - --listen-client-urls=http://0.0.0.0:2379
            - --advertise-client-urls=http://etcd-0.etcd:2379
          env: [{ name: ETCD_UNSUPPORTED_ARCH, value: wasm }]
          readinessProbe: { httpGet: { path: /health, port: 2379 }, periodSeconds: 2 }
          volumeMounts: [{ name: data, mountPath: /data }]
  volumeClaimTemplates:
    - metadata: { name: data }
      spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Gi } } }
---
apiVersion: v1
kind: Pod
metadata: { name: clients }
spec:
  restartPolicy: Never
  containers: [{ name: clients, image: example.com/clients }]
