# yaml-language-server: $schema=../story.schema.json
name: all disks move at once
theme: Capacity and scheduling
question: How long do databases need to come back if all restart at once?
outage:
  by: Render
  date: 2024-03-26
  source: https://render.com/blog/root-cause-analysis-extended-service-disruption-3-26-24
  cluster: a hosting platform in several regions, for almost four hours; here 24 databases on six nodes, for minutes
about: >-
  A faulty change restarts all workloads of a hosting platform. Services without a disk are soon back. A database that
  lands on another node has to wait until its disk has moved, and rate limits slow these moves down. The limits were not
  designed for so many moves at once, and now they decide how long the outage lasts. The story assumes their values,
  that they are the cloud's, and that the databases are one StatefulSet.

variants:
  fixed:
    about: The limits are higher from the start, so no database waits long. Render raised them during the outage.
    set:
      story[0].say: The databases have started one by one. The rate limit is 300 disk moves per minute.
      story[0].patch.csidriver/disks.metadata.annotations.troupe/disks: '{"burst": 50, "callsPerSecond": 5}'

cluster:
  nodes: 6

manifests:
  - apiVersion: storage.k8s.io/v1
    kind: CSIDriver
    metadata: { name: disks, annotations: { troupe/disks: "{}" } }
    spec: { attachRequired: true }
  - apiVersion: storage.k8s.io/v1
    kind: StorageClass
    metadata: { name: disk }
    provisioner: disks
    volumeBindingMode: WaitForFirstConsumer
  - apiVersion: apps/v1
    kind: StatefulSet
    metadata: { name: database }
    spec:
      replicas: 24 # Each belongs to a different customer.
      podManagementPolicy: Parallel
      selector: { matchLabels: { app: database } }
      template:
        metadata: { labels: { app: database } }
        spec:
          containers:
            - name: postgres
              image: postgres
              env: [{ name: POSTGRES_PASSWORD, value: secret }]
              volumeMounts: [{ name: data, mountPath: /data }]
      volumeClaimTemplates:
        - metadata: { name: data }
          spec: { storageClassName: disk, accessModes: [ReadWriteOnce], resources: { requests: { storage: 10Gi } } }
  - apiVersion: apps/v1
    kind: Deployment
    metadata: { name: web }
    spec:
      replicas: 6
      selector: { matchLabels: { app: web } }
      template:
        metadata: { labels: { app: web } }
        spec: { containers: [{ name: web, image: nginx }] }

story:
  - when: { ready: all }
    say: The databases have started one by one. The rate limit is six disk moves per minute.
    patch:
      csidriver/disks: { metadata: { annotations: { troupe/disks: '{"burst": 3, "callsPerSecond": 0.1}' } } }
  - after: 1m
    say: A faulty change restarts all workloads.
    delete: { pod: { pick: all } }
  - after: 30s
    when: { ready: [deployment/web] }
    say: The services without a disk are back.
    show: [deployments, statefulsets]
  - when: { ready: all }
    say: The last database is back.
  - after: 1m
    show: statefulsets

measure:
  - most: >-
      pods.filter(p, p.status.phase == 'Pending' && now - p.metadata.creationTimestamp > duration('1m')).size()
    say: databases that are down for over a minute

always:
  - cel: pods.filter(p, p.status.phase == 'Pending' && now - p.metadata.creationTimestamp > duration('1m')).size() == 0
    say: every database is back within a minute

assume: [catalogue-images]
