name: a kubelet restarts against a stale API server
about: >-
  The pod db-0 has moved to another node, and only one db-0 may run. The kubelet of its old node restarts and lists its pods
  from an API server with a stale watch cache. It must not start the old db-0 again, as it did before Kubernetes 1.35
  (kubernetes#59848).
theme: Reported bugs of Kubernetes
question: A kubelet restarts against a stale API server (kubernetes#59848). Does a pod run twice?

cluster: { nodes: 2, controlPlane: { kube-apiserver: 2 } }

story:
  - at: 5s
    say: The API servers are upgraded. The second one restarts first.
    crash: { component: kube-apiserver, replica: 1 }
  - apply:
      apiVersion: v1
      kind: Pod
      metadata: { name: db-0 }
      spec: { nodeName: node-1, containers: [{ name: db, image: registry.example/db:1 }] }
  - when: { ready: pod/db-0 }
    restart: { component: kube-apiserver, replica: 1 }
  - after: 5s
    say: The second API server is back, but its watch cache is stale from now on.
    lag: { component: kube-apiserver, replica: 1, by: 10m }
  - say: "db-0 moves to the other node: it is deleted first, and then created again."
    delete: pod/db-0
  - when: { pods: { count: 0 } }
    apply:
      apiVersion: v1
      kind: Pod
      metadata: { name: db-0 }
      spec: { nodeName: node-2, containers: [{ name: db, image: registry.example/db:1 }] }
  - when: { ready: pod/db-0 }
    say: The first API server restarts, and so does the kubelet of node-1.
    crash: { component: kube-apiserver, replica: 0 }
  - crash: { component: kubelet, node: node-1 }
    for: 1s
  - after: 20s
    say: The kubelet has been back for a while. The API shows one db-0.
    show: pods
  - after: 10s
    say: The cache catches up.
    heal: all
  - after: 10s

expect:
  - event: { reason: Started, about: pod/db-0, count: 2 }
    say: the old db-0 was not started again
  - pods: { node: node-2, status: Running, count: 1 }

assume: [api-connections, unknown-images]
