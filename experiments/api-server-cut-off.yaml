name: one of two API servers is unreachable
about: >-
  A network failure cuts one API server off from everything else. The process still runs, so no connection is closed.
  Its clients time out and switch to the other API server. No component loses its Lease, no node becomes NotReady, and
  every change takes effect.
theme: The control plane
question: One of two API servers is unreachable. Why do all nodes become NotReady (kubernetes#121793)?

cluster:
  nodes: 3
  controlPlane: { kube-apiserver: 2, kube-scheduler: 2, kube-controller-manager: 2 }
  # A client notices a dead connection after 45 s. The last Lease it saw can be 10 s old by then, and nodes are
  # checked every 5 s. With the default of 50 s, some nodes become NotReady.
  settings: { kube-controller-manager: { node-monitor-grace-period: 60s } }

manifests: manifests/guestbook

traffic:
  - { name: visitors, to: "http://frontend/", rate: 10/s, from: 10s }

story:
  - when: { ready: all }
  - after: 1m
    cut: { component: kube-apiserver, replica: 1 }
    for: 5m
  - after: 1m
    scale: { rc/frontend: 5 }
  - when: { ready: rc/frontend }
    within: 1m
    say: The other API server does all the work.
  - after: 5m
    say: Both API servers have been reachable again for a minute.
    scale: { rc/frontend: 2 }

expect:
  - ready: all
    pods: { matching: tier=frontend, count: 2 }
    within: 1m
  - event: { reason: LeaderElection, count: 2 }
    say: no other replica became leader
  - event: { reason: NodeNotReady, count: 0 }
    say: no node became NotReady
  - traffic: { of: visitors, success: ">= 99.5%" }
    say: at least 99.5 % of the requests are answered

assume: [api-connections, uncalled-services, unknown-images]
