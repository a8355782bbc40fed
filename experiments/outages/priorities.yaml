# yaml-language-server: $schema=../story.schema.json
name: a new default priority
theme: Capacity and scheduling
question: Can a new default priority evict a whole database?
outage:
  by: Grafana Labs
  date: 2019-07-19
  source: https://grafana.com/blog/2019/07/24/how-a-production-outage-was-caused-using-kubernetes-pod-priorities/
  cluster: pods of a quarter of a node each, down for half an hour; here twelve on four nodes, down for a minute
about: >-
  To protect important pods, a team gives its cluster priorities, with a default for all others. The default applies
  only to new pods, so running pods have none. When a second database finds no room, it evicts pods of the first. Each
  replacement has the new priority, too, and evicts the next old pod, until none is left. Give running pods their
  priority before you set a default. The chain is taken from a summary of the report. The story assumes the numbers of
  pods, and how room is made in the end.

variants:
  fixed:
    about: The new class is not the default yet. The report says to give the important pods their priority first.
    set:
      priorityclass/medium.globalDefault: false
      story[1].say: The priority class medium is created, but is not the default yet.
  never-preempts:
    about: The new class is the default, but its pods wait for room. This fix is the story's own.
    set: { priorityclass/medium.preemptionPolicy: Never }

cluster:
  nodes:
    - { count: 4, capacity: { cpu: 16, memory: 64Gi } }
  images:
    - { image: registry.example/ingester, workload: { startupMs: 60000, shutdownMs: 20000 } }

manifests:
  - apiVersion: v1
    kind: Service
    metadata: { name: ingester }
    spec: { selector: { app: ingester }, ports: [{ port: 80, targetPort: 8080 }] }
  - apiVersion: apps/v1
    kind: Deployment
    metadata: { name: ingester }
    spec:
      replicas: 12
      selector: { matchLabels: { app: ingester } }
      template:
        metadata: { labels: { app: ingester } }
        spec:
          terminationGracePeriodSeconds: 60
          containers:
            - name: ingester
              image: registry.example/ingester:1
              ports: [{ containerPort: 8080 }]
              resources: { requests: { cpu: 3900m, memory: 15Gi } }
              readinessProbe: { httpGet: { path: /ready, port: 8080 }, periodSeconds: 2 }

traffic:
  - { name: writes, to: "http://ingester/", rate: 10/s }

story:
  - when: { ready: all }
  - after: 30s
    say: The priority class medium is created, and becomes the default.
    apply:
      apiVersion: scheduling.k8s.io/v1
      kind: PriorityClass
      metadata: { name: medium }
      value: 1000
      globalDefault: true
  - after: 30s
    say: A second database is started, without a priority class. There is room for four of its six pods.
    apply:
      apiVersion: apps/v1
      kind: Deployment
      metadata: { name: second }
      spec:
        replicas: 6
        selector: { matchLabels: { app: second } }
        template:
          metadata: { labels: { app: second } }
          spec:
            containers:
              - name: ingester
                image: registry.example/ingester:1
                resources: { requests: { cpu: 3900m, memory: 15Gi } }
  - after: 2m
    show: [pods, traffic]
  - say: Another node joins, so that all pods have room.
    join: { count: 1, capacity: { cpu: 16, memory: 64Gi } }
  - when: { ready: all }

expect:
  - traffic: { of: writes, success: ">= 99.9%" }
    say: a second database does no harm to the first
