name: a static pod runs without an API server
about: >-
  A static pod comes from a file on its node. The kubelet runs it while no API server answers, and creates a mirror pod when
  one does. It creates the mirror pod again if that is deleted, and stops the pod when the file is removed.
theme: The control plane
question: No API server answers. How does a node start a pod?

cluster:
  nodes: 2

story:
  - at: 20s
    crash: { component: kube-apiserver }
  - after: 5s
    say: The kubelet reads the manifest from its node.
    place:
      node: node-1
      file: web.yaml
      manifest:
        apiVersion: v1
        kind: Pod
        metadata: { name: web, labels: { app: web } }
        spec:
          containers:
            - { name: web, image: "registry.example/web:2.0", ports: [{ containerPort: 80 }] }
  - after: 30s
    restart: { component: kube-apiserver }
  - when: { pods: { matching: app=web, status: Running, node: node-1 } }
    within: 1m
    say: The API server is back, and has a mirror pod.
    show: pods
  - delete: pod/web-node-1
  - after: 40s
    say: Only the mirror pod was deleted, and the kubelet has created it again.
    show: pods
  - remove: { node: node-1, file: web.yaml }

expect:
  - pods: { matching: app=web, count: 0 }
    within: 1m
    say: the pod stops without its file

assume: [unknown-images]
