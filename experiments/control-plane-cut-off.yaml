name: the control plane is cut off from all nodes
about: >-
  The control plane loses contact with all nodes for seven minutes. It cannot tell whether all machines failed or its
  own network did, so it evicts nothing (kubernetes#24597).
theme: The control plane
question: The control plane loses contact with all nodes. Does it evict all pods (kubernetes#24597)?

cluster:
  nodes: 3
  # The nodes become NotReady up to 10 s apart. At the default rate of 0.1, the second one can get its taint just as
  # evictions stop. It then keeps the taint, and loses its pods (kubernetes#111385).
  settings: { kube-controller-manager: { node-eviction-rate: 0.05 } }

manifests: manifests/guestbook
traffic:
  - { name: visitors, to: "http://frontend/", rate: 2/s }

story:
  - when: { ready: all }
  - after: 10s
    cut: { component: kube-apiserver, from: { node: { pick: all } } }
    for: 7m
  - when: { nodes: { status: NotReady, count: 3 } }
    within: 1m
    say: All nodes are NotReady, but no pod is evicted.
  - when: { nodes: { status: Ready, count: 3 } }
    within: 8m
    say: All nodes are Ready again.
  - after: 1m
    show: pods

expect:
  - event: { reason: TaintManagerEviction, message: Marking for deletion, count: 0 }
    say: no pod was evicted
  - ready: all
  - answers: all

assume: [uncalled-services, unknown-images]
