name: three Go programs talk to each other
cluster: { nodes: 3, images: [{ image: example.com/peer, workload: { go: . } }] }
manifests:
  - apiVersion: v1
    kind: Service
    metadata: { name: peer }
    spec: { clusterIP: None, selector: { app: peer }, ports: [{ port: 7000 }] }
  - apiVersion: apps/v1
    kind: StatefulSet
    metadata: { name: peer }
    spec:
      replicas: 3
      serviceName: peer
      podManagementPolicy: Parallel
      selector: { matchLabels: { app: peer } }
      template:
        metadata: { labels: { app: peer } }
        spec: { containers: [{ name: main, image: example.com/peer }] }
end: 2m
expect:
  - ready: all
