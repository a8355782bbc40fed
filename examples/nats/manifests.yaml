apiVersion: v1
kind: ConfigMap
metadata: { name: nats }
data:
  nats.conf: |
    server_name: $HOSTNAME
    http_port: 8222
    jetstream { store_dir: /data, sync_interval: "2m" }
    cluster {
      name: nats
      port: 6222
      no_advertise: true
      routes: ["nats://nats-0.nats:6222", "nats://nats-1.nats:6222", "nats://nats-2.nats:6222"]
    }
---
apiVersion: v1
kind: Service
metadata: { name: nats }
spec: { clusterIP: None, publishNotReadyAddresses: true, selector: { app: nats } }
---
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: nats }
spec:
  replicas: 3
  serviceName: nats
  podManagementPolicy: Parallel
  selector: { matchLabels: { app: nats } }
  template:
    metadata: { labels: { app: nats } }
    spec:
      # Each server has a node to itself, so that a power cut spares the clients.
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - { topologyKey: kubernetes.io/hostname, labelSelector: {} }
      containers:
        - name: nats
          image: example.com/nats
          args: [--config, /etc/nats/nats.conf]
          readinessProbe: { httpGet: { path: /healthz, port: 8222 }, periodSeconds: 2 }
          volumeMounts: [{ name: data, mountPath: /data }, { name: config, mountPath: /etc/nats }]
      volumes: [{ name: config, configMap: { name: nats } }]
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
