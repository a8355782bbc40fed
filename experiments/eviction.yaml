name: the kubelet evicts a pod
about: >-
  A report uses a little more memory every second, until the node runs low. The kubelet acts in time: it evicts the
  report, which uses more than it requested. The ledger uses more memory, but requested it, and stays.
theme: Your own programs
question: A node slowly runs out of memory. Which pod has to go?

cluster:
  nodes: [{ count: 1, capacity: { cpu: 4, memory: 4Gi } }]
  images:
    - { image: registry.example/ledger, workload: { memoryBytes: 2000000000 } }
    - { image: registry.example/report, workload: { memoryBytes: 1500000000, memoryGrowthBytesPerSecond: 5000000 } }

manifests:
  - apiVersion: apps/v1
    kind: Deployment
    metadata: { name: ledger }
    spec:
      selector: { matchLabels: { app: ledger } }
      template:
        metadata: { labels: { app: ledger } }
        spec:
          containers:
            - { name: ledger, image: registry.example/ledger, resources: { requests: { memory: 2Gi } } }
  - apiVersion: apps/v1
    kind: Deployment
    metadata: { name: report }
    spec:
      selector: { matchLabels: { app: report } }
      template:
        metadata: { labels: { app: report } }
        spec:
          containers:
            - { name: report, image: registry.example/report, resources: { requests: { memory: 200Mi } } }

story:
  - when: { event: { reason: Evicted, about: "pod/report-*" } }
  - after: 30s
    show: pods

end: 4m

expect:
  - event: { reason: Evicted }
    say: the kubelet evicts a pod
  - event: { reason: SystemOOM, count: 0 }
    say: the kernel OOM-kills nothing
  - pods: { matching: app=ledger, status: Running, restarts: 0, count: 1 }
    say: the ledger stays
  - ready: all
    say: a new report pod runs
