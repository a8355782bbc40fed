name: the node of a database on a cloud disk dies
about: >-
  A database has its data on a cloud disk, which can move to another node. Its node loses power for good. The pod is
  only replaced when someone force-deletes it, and the disk follows 6 minutes later.
theme: Nodes and zones
question: How long is a database on a cloud disk down when its node dies?

cluster: { nodes: 3 }

manifests:
  - apiVersion: storage.k8s.io/v1
    kind: CSIDriver
    metadata: { name: ebs.csi.aws.com }
    spec: { attachRequired: true }
  - apiVersion: storage.k8s.io/v1
    kind: StorageClass
    metadata: { name: gp3 }
    provisioner: ebs.csi.aws.com
    volumeBindingMode: WaitForFirstConsumer
  - apiVersion: v1
    kind: Service
    metadata: { name: db }
    spec: { clusterIP: None, selector: { app: db }, ports: [{ port: 5432 }] }
  - apiVersion: apps/v1
    kind: StatefulSet
    metadata: { name: db }
    spec:
      replicas: 1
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
          spec: { accessModes: [ReadWriteOnce], storageClassName: gp3, resources: { requests: { storage: 10Gi } } }

story:
  - when: { ready: all }
  - at: 30s
    say: The node of the database loses power.
    crash: { node: { most: app=db } }
  - at: 10m
    say: The pod has not been replaced.
    show: pods
  - after: 1s
    say: Someone force-deletes it.
    delete: { pod: db-0, force: true }
  - when: { endpoints: { db: 1 } }
    within: 10m
    say: The disk was detached from the dead node, and the database is running again.
    show: pods

expect:
  - endpoints: { db: 1 }

assume: [unknown-images]
