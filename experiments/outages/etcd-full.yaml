# yaml-language-server: $schema=../story.schema.json
name: reports fill etcd
theme: The control plane
question: Can a few reports that are often rewritten stop a whole cluster?
outage:
  by: IONOS Cloud
  date: 2026-03-14
  source: https://status.ionos.cloud/incidents/h9x5s66m4r28
  cluster: managed control planes that share their databases; here one cluster, whose etcd has room for 6.5 MB
about: >-
  A few clusters store a lot of data in the API, mostly security reports. The database keeps each old revision until it
  is compacted, and that happens too rarely. At IONOS it grew towards its limit, and its maintenance stopped the API
  again and again. The story does not simulate these interruptions. It shows what did not happen there: etcd reaches its
  limit. It then accepts no more writes, so the controllers stop, while all nodes still look Ready. The scanner that
  rewrites its reports and all numbers are assumed. What fills etcd is how often objects change, not only how many there
  are.

variants:
  fixed:
    about: Old revisions are compacted every minute instead of every 30. Both values are the story's; the default is 5.
    set: { cluster.settings.kube-apiserver.etcd-compaction-interval: 1m }

cluster:
  nodes: 3
  settings:
    etcd: { quota-backend-bytes: 6500000 }
    kube-apiserver: { etcd-compaction-interval: 30m }
  images:
    - image: registry.example/scanner
      workload:
        exitAfterMs: 1000
        applies:
          apiVersion: v1
          kind: ConfigMap
          metadata: { name: report-$(JOB_COMPLETION_INDEX) }
          data: { scan: $(POD), findings: $(D) }

manifests:
  - apiVersion: rbac.authorization.k8s.io/v1
    kind: RoleBinding
    metadata: { name: scanner }
    roleRef: { apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: edit }
    subjects: [{ kind: ServiceAccount, name: default, namespace: default }]

story:
  - when: { ready: all }
  - at: 1m
    say: A scanner is installed. Every minute it rewrites ten reports.
    apply:
      apiVersion: batch/v1
      kind: CronJob
      metadata: { name: scan }
      spec:
        schedule: "* * * * *"
        jobTemplate:
          spec:
            completionMode: Indexed
            completions: 10
            parallelism: 10
            template:
              spec:
                restartPolicy: Never
                containers:
                  - name: scanner
                    image: registry.example/scanner
                    env: # Each line is ten times the one before, so a report has 60 kB.
                      - { name: A, value: "A package in this image has a vulnerability. Please upgrade." }
                      - { name: B, value: $(A)$(A)$(A)$(A)$(A)$(A)$(A)$(A)$(A)$(A) }
                      - { name: C, value: $(B)$(B)$(B)$(B)$(B)$(B)$(B)$(B)$(B)$(B) }
                      - { name: D, value: $(C)$(C)$(C)$(C)$(C)$(C)$(C)$(C)$(C)$(C) }
                      - { name: POD, valueFrom: { fieldRef: { fieldPath: metadata.name } } }
  - at: 14m
    show: [nodes, jobs]

measure:
  - time: leases.exists(l, now - l.spec.renewTime > duration('15s'))
    say: time in which the cluster takes no writes

expect:
  - cel: leases.all(l, now - l.spec.renewTime < duration('1m'))
    say: the cluster accepts writes, so its nodes and controllers renew their Leases
