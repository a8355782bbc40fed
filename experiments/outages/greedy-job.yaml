# yaml-language-server: $schema=../story.schema.json
name: a Job that takes one node after the other
theme: Capacity and scheduling
question: "Can a Job with restartPolicy: Never take down every node, one by one?"
outage:
  by: Universe
  date: 2017-07-21
  source: https://status.universe.com/incidents/115n3vxqwzcf
  cluster: a cluster for search and reporting that repairs its nodes, of unpublished size; here 3 nodes
  standIn: >-
    A step stops each node whose memory is full. A real node can then hang for a long time, but Troupe's kernel would
    kill the task at once, and the node would keep running.
about: >-
  A Job rebuilds a search index. Its task exhausts its node, which becomes unhealthy and is replaced. `restartPolicy:
  Never` applies only to the pod, so the Job starts the task again on the next node, until all are being repaired.
  Search is back when the Job is deleted and the nodes have recovered. The report does not say which resource ran out.
  The story assumes memory, and a task without limits.

variants:
  fixed:
    about: The task has a memory limit, so it fails alone. This fix is the story's own.
    set: { story.2.apply.spec.template.spec.containers.0.resources: { limits: { memory: 2Gi } } }
  one-try:
    about: The Job gives up after its first pod, so it takes down only one node. This change is the story's own too.
    set: { story.2.apply.spec.backoffLimit: 0 }

cluster:
  nodes: 0
  nodeGroups:
    - { name: pool, min: 3, max: 3, repair: 3m, boot: 2m }
  settings: { kube-apiserver: { default-unreachable-toleration-seconds: 10 } } # 5 minutes, scaled down
  images:
    - { image: registry.example/reindex, workload: { memoryGrowthBytesPerSecond: 400000000, taskMs: 600000 } }

manifests:
  - apiVersion: v1
    kind: Service
    metadata: { name: search }
    spec: { selector: { app: search }, ports: [{ port: 80 }] }
  - apiVersion: apps/v1
    kind: Deployment
    metadata: { name: search }
    spec:
      replicas: 6
      selector: { matchLabels: { app: search } }
      template:
        metadata: { labels: { app: search } }
        spec: { containers: [{ name: search, image: registry.example/search, ports: [{ containerPort: 80 }] }] }

traffic:
  - { name: searches, to: "http://search/", rate: 5/s }

story:
  - when: { ready: all }
  - steps:
      - &hang
        at: { message: memory.exhausted }
        within: 1h
        say: The task has used all the memory of its node, which hangs.
        crash: { node: { most: app=reindex } }
      - *hang
      - *hang
      - *hang
  - at: 1m
    say: A Job rebuilds the search index.
    apply:
      apiVersion: batch/v1
      kind: Job
      metadata: { name: reindex }
      spec:
        template:
          metadata: { labels: { app: reindex } }
          spec:
            restartPolicy: Never
            containers: [{ name: reindex, image: registry.example/reindex }]
  - at: 7m
    show: [nodes, pods, traffic]
  - say: The Job is deleted.
    delete: job/reindex

end: 12m

expect:
  - traffic: { success: ">= 90%" }
    say: nine out of ten searches are answered while the index is rebuilt

assume: [unknown-images]
