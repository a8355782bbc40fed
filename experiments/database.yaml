name: the node of a StatefulSet pod loses power
about: >-
  A database is a StatefulSet with three pods, each with its own volume. The node of one pod has no power for 15
  minutes. Two pods with the same name must never run at once, so no replacement starts. The pod returns with its data
  when its node does.
theme: Nodes and zones
question: The node of a StatefulSet pod loses power. Is the pod replaced?

cluster: { nodes: 4 }

manifests:
  - apiVersion: v1
    kind: Service
    metadata: { name: db }
    spec: { clusterIP: None, selector: { app: db }, ports: [{ port: 5432 }] }
  - apiVersion: apps/v1
    kind: StatefulSet
    metadata: { name: db }
    spec:
      replicas: 3
      serviceName: db
      selector: { matchLabels: { app: db } }
      template:
        metadata: { labels: { app: db } }
        spec:
          containers:
            - name: db
              image: registry.example/db:1
              ports: [{ containerPort: 5432 }]
              volumeMounts: [{ name: data, mountPath: /data }]
      volumeClaimTemplates:
        - metadata: { name: data }
          spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 10Gi } } }

story:
  - when: { ready: all }
  - at: 30s
    say: The node of db-1 loses power.
    crash: { node: { most: statefulset.kubernetes.io/pod-name=db-1 } }
    for: 15m
  - after: 10m
    show: pods
  - when: { ready: all }
    within: 10m
    say: The node is back, and db-1 runs again with its data.
    show: pods

sometimes:
  - endpoints: { db: 2 }
    say: the other two pods keep serving

expect:
  - ready: all

assume: [unknown-images]
