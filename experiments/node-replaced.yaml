name: a node is replaced
about: >-
  A machine fails, its node is deleted, and a new node joins. The pod of the old node still exists until it is garbage
  collected. It must not keep other pods off the new node, even if pod anti-affinity keeps them apart (kubernetes#50813).
theme: Reported bugs of Kubernetes
question: A dead machine is replaced by a new one (kubernetes#50813). Can a pod run there at once?

cluster: { nodes: 2 }

story:
  - at: 10s
    apply:
      apiVersion: v1
      kind: ReplicationController
      metadata: { name: web }
      spec:
        replicas: 2
        selector: { app: web }
        template:
          metadata: { labels: { app: web } }
          spec:
            affinity:
              podAntiAffinity:
                requiredDuringSchedulingIgnoredDuringExecution:
                  - { topologyKey: kubernetes.io/hostname, labelSelector: { matchLabels: { app: web } } }
            containers: [{ name: web, image: registry.example/web:1 }]
  - when: { ready: rc/web }
    say: Each node has one pod. The second machine fails.
    crash: { node: node-2 }
  - delete: node/node-2
  - join: { count: 1 }
  - when: { nodes: { status: Ready, count: 2 } }
    say: The new node is Ready, and a third pod is created.
    scale: { rc/web: 3 }

expect:
  - pods: { node: node-3, matching: app=web, status: Running, count: 1 }
    within: 10s
    say: the third pod runs on the new node

assume: [unknown-images]
