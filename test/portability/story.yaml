# Goal: a real server keeps its entries through a power cut, in a run that is short enough for an emulated machine.
# Method: a client adds an entry every second. The check puts each server's image beside a copy of this file.
name: power-cut
cluster:
  nodes: 2
  images: [{ image: server, workload: { linux: ./server.tar } }]
manifests:
  - apiVersion: v1
    kind: Service
    metadata: { name: server }
    spec: { clusterIP: None, selector: { app: server } }
  - apiVersion: apps/v1
    kind: StatefulSet
    metadata: { name: server }
    spec:
      serviceName: server
      selector: { matchLabels: { app: server } }
      template:
        metadata: { labels: { app: server } }
        spec:
          nodeSelector: { kubernetes.io/hostname: node-1 }
          containers: [{ name: server, image: server, volumeMounts: [{ name: data, mountPath: /data }] }]
      volumeClaimTemplates:
        - metadata: { name: data }
          spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Gi } } }
  - apiVersion: v1
    kind: Pod
    metadata: { name: client }
    spec:
      nodeName: node-2
      containers: [{ name: client, image: server, command: [keep-adding, server] }]
story:
  - when: { log: { line: entries now, count: ">= 3" } }
    within: 30s
    crash: { node: node-1 }
    for: 2s
  - when: { log: { line: entries now, count: ">= 6" } }
    within: 30s
    say: The server has recovered.
expect:
  - log: { line: LOST, count: 0 }
