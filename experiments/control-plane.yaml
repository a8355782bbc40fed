name: the components of the control plane crash in turn
about: >-
  Each component of the control plane crashes and recovers from its durable state. Meanwhile the pods on the nodes keep
  serving, and every change eventually completes.
theme: The control plane
question: Each component is killed in turn. What stops while it is down?

cluster:
  nodes: 3
  controlPlane: { kube-scheduler: 2, kube-controller-manager: 2 }

manifests: manifests/guestbook

traffic:
  - { name: visitors, to: "http://frontend/", rate: 10/s, from: 20s }

story:
  - at: 1m
    say: The API server crashes. The pods on the nodes keep running.
    crash: { component: kube-apiserver }
  - after: 20s
    restart: { component: kube-apiserver }
  - after: 20s
    say: The leading scheduler crashes. The other one takes over when the Lease expires.
    crash: { component: kube-scheduler }
  - scale: { rc/frontend: 5 }
  - when: { ready: rc/frontend }
    within: 1m
    restart: { component: kube-scheduler }
  - say: The leading controller-manager crashes.
    crash: { component: kube-controller-manager }
  - scale: { rc/frontend: 4 }
  - when: { pods: { matching: tier=frontend, count: 4 } }
    within: 1m
    restart: { component: kube-controller-manager }
  - after: 20s
    say: etcd, which stores all objects, crashes.
    crash: { component: etcd }
  - after: 20s
    restart: { component: etcd }
  - after: 10s
    say: etcd still has all objects, and new changes take effect.
    scale: { rc/frontend: 3 }

expect:
  - ready: all
    pods: { matching: tier=frontend, count: 3 }
    within: 1m
    say: three frontends run, as last requested
  - answers: all
    within: 30s
    say: every Service answers
  - traffic: { of: visitors, success: ">= 99.5%" }
    say: at least 99.5 % of the requests are answered

assume: [uncalled-services, unknown-images]
