name: a pod fits on no node
about: >-
  A pod that fits on no node stays Pending, and the scheduler records the reason in an Event. It places the pod when a node
  joins that has enough room and the right label.
theme: Your own programs
question: A pod fits on no node. Where is the reason shown?

cluster:
  nodes:
    - count: 2
      capacity: { cpu: 2, memory: 4Gi }

story:
  - at: 10s
    apply:
      apiVersion: v1
      kind: Pod
      metadata: { name: database, labels: { app: database } }
      spec:
        nodeSelector: { disk: ssd }
        containers:
          - name: database
            image: registry.example/database:16
            resources: { requests: { cpu: 3, memory: 6Gi } }
  - after: 1m
    say: No node has the label disk=ssd or enough room.
    show: pods
  - say: A node without the label does not help.
    join: { count: 1, capacity: { cpu: 8, memory: 16Gi } }
  - after: 30s
    say: A node with the label does.
    join: { count: 1, prefix: ssd-, capacity: { cpu: 8, memory: 16Gi }, labels: { disk: ssd } }

expect:
  - event: { reason: FailedScheduling, about: pod/database, message: "didn't match Pod's node affinity/selector" }
    say: the scheduler recorded why it could not place the pod
  - pods: { matching: app=database, node: ssd-1, ready: true }
    within: 30s
    say: the pod runs on the node that fits

assume: [unknown-images]
