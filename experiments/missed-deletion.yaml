name: the scheduler misses the deletion of a node
about: >-
  A node is deleted, and the watch event that tells the scheduler is lost (kubernetes#56261). The scheduler places pods on the
  missing node, and these are deleted later. By then the scheduler has noticed the gap in its watch, so their replacements go
  to nodes that exist.
theme: Reported bugs of Kubernetes
question: The scheduler misses the deletion of a node (kubernetes#56261). How long does it place pods there?

cluster:
  nodes: 3

story:
  - at: 20s
    say: The machine fails, and its Node object is deleted at once.
    crash: { node: node-3 }
  - delete: node/node-3
  - at:
      message: object.changed
      to: { component: kube-scheduler }
      about: node/node-3
      field: type
      value: DELETED
    lose: message
  - apply:
      apiVersion: v1
      kind: ReplicationController
      metadata: { name: web }
      spec:
        replicas: 6
        selector: { app: web }
        template:
          metadata: { labels: { app: web } }
          spec:
            containers:
              - name: web
                image: registry.example/web:1
                resources: { requests: { cpu: 100m } }
  - when: { pods: { node: node-3 } }
    within: 10s
    say: The scheduler places pods on the deleted node.
    show: pods

expect:
  - ready: all
    within: 2m
  - pods: { node: node-3, count: 0 }
    say: no pod is left on the deleted node

assume: [unknown-images]
