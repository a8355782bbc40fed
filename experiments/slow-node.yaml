name: a slow node is not a dead node
about: >-
  A node is cut off for less than the node-monitor-grace-period (50 s), and then it is slow. It stays Ready, and no pod is
  evicted.
theme: Nodes and zones
question: A node is slow, or cut off for 30 seconds. Does it become NotReady?

cluster:
  nodes: 3

manifests: manifests/guestbook

story:
  - at: 1m
    say: The network of the node with the most frontends fails for 30 seconds.
    cut: { node: { most: tier=frontend, as: victim } }
  - after: 30s
    heal: all
  - after: 1m
    say: Every message to and from the node takes 3 seconds.
    slow: { node: victim, by: 3s }
  - after: 5m
    heal: all

expect:
  - nodes: { status: Ready, count: 3 }
    say: all nodes are Ready
  - event: { reason: NodeNotReady, count: "== 0" }
    say: no node was ever NotReady
  - event: { reason: TaintManagerEviction, count: "== 0" }
    say: no pod was evicted
  - ready: all
    within: 1m
    pods: { matching: tier=frontend, restarts: 0, count: 3 }
    say: the same frontends still run

assume: [uncalled-services, unknown-images]
