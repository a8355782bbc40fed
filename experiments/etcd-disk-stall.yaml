name: the disk of an etcd member stalls
about: >-
  The etcd leader must write to its disk before it can answer. If the disk stalls for longer than the election timeout
  (1 s), another member becomes leader. Until then requests wait, and an API server that calls the stalled member times
  out. All changes eventually complete.
theme: The control plane
question: The disk of an etcd member stalls, or is slow. Which is worse?

cluster:
  nodes: 3
  controlPlane: { etcd: 3, kube-apiserver: 3, kube-scheduler: 2, kube-controller-manager: 2 }

manifests:
  apiVersion: apps/v1
  kind: Deployment
  metadata: { name: worker }
  spec:
    replicas: 3
    selector: { matchLabels: { app: worker } }
    template:
      metadata: { labels: { app: worker } }
      spec: { containers: [{ name: worker, image: "registry.example/worker:1" }] }

story:
  - when: { ready: all }
  - after: 10s
    say: Every 45 seconds the disk of one member fails for 30 seconds, in one of three ways.
    random:
      - { disk: { component: etcd, fsync: 1m }, say: The leader's disk stalls. }
      - { disk: { component: etcd, fsync: 300ms }, say: The leader's disk is slow. }
      - { disk: { component: etcd, replica: 0, fsync: 1m }, say: The first member's disk stalls. }
    for: 30s
    every: 45s
    times: 4
  - after: 10s
    say: Meanwhile a Deployment is scaled every 15 seconds.
    random:
      - scale: { deployment/worker: 2 }
      - scale: { deployment/worker: 5 }
      - scale: { deployment/worker: 8 }
    every: 15s
    times: 11
  - after: 2m55s
    scale: { deployment/worker: 4 }

expect:
  - ready: all
    pods: { matching: app=worker, ready: true, count: 4 }
    within: 15s
    say: four workers run, as last requested
  - event: { reason: NodeNotReady, count: 0 }
    pods: { restarts: ">= 1", count: 0 }
    say: no node became NotReady, and no container restarted

assume: [api-connections, unknown-images]
