name: the guestbook, explored
about: >-
  troupe lab explore uses this cluster when given no other story. Every control plane component is replicated, and pods
  are evicted from a silent node after 20 s instead of 5 minutes, so faults show their effects in a short run.
theme: To break by hand
question: This guestbook has no scripted faults. What do random faults find?

cluster:
  nodes: [{ count: 3, zones: [a, b] }]
  controlPlane: { etcd: 3, kube-apiserver: 2, kube-scheduler: 2, kube-controller-manager: 2 }
  settings:
    kube-apiserver: { default-not-ready-toleration-seconds: 20, default-unreachable-toleration-seconds: 20 }

manifests: [manifests/guestbook, manifests/counter.yaml]

story:
  - when: { ready: all }

expect:
  - { ready: all, say: everything that was applied is ready }
  - { answers: all, within: 30s, say: every Service answers }

explore: { aim: kubernetes }

assume: [api-connections, uncalled-services, unknown-images]
