# yaml-language-server: $schema=../story.schema.json
name: a telemetry service on every node
theme: The control plane
question: Can a monitoring agent that passed staging take all services down?
outage:
  by: OpenAI
  date: 2024-12-11
  source: https://status.openai.com/incidents/ctrsv3lwd797
  cluster: hundreds of clusters, some with thousands of nodes; here one with 30 nodes and a tiny API server
about: >-
  A new telemetry service makes every node send API requests whose cost grows with the cluster. A staging cluster copes,
  but in large ones the API servers fail. DNS caches hide that until their records expire; then services cannot find
  each other, and the fix needs the API that is down. The story assumes that the requests list all pods, and that the
  API server runs out of memory. The report says that DNS needed the control plane, but not why. A real CoreDNS keeps
  its records without the API; the one here is made to drop them after a minute. In the report that took up to 20
  minutes.

variants:
  fixed:
    about: >-
      DNS keeps serving its last records, as a real CoreDNS does. The report plans to depend less on the control plane,
      but does not say how.
    set: { cluster.images.0.workload.dnsServer: {} }
  staging:
    about: The same service runs in a small cluster, as in the test on staging. The 5 nodes are assumed.
    set: { cluster.nodes: 5, deployment/model.spec.replicas: 10 }

cluster:
  nodes: 30
  dns: pods
  settings: { kube-apiserver: { cpu-limit: 0.1, memory-limit: 267M } }
  images:
    # A real CoreDNS has no such limit.
    - { image: registry.k8s.io/coredns/coredns, workload: { dnsServer: { expireMs: 60000 } } }
    - { image: registry.example/telemetry, workload: { lists: [{ resource: pods, everyMs: 500 }] } }
    - { image: registry.example/chat, workload: { dependencies: [{ target: "model:80", client: python-requests }] } }

manifests:
  - apiVersion: rbac.authorization.k8s.io/v1
    kind: ClusterRoleBinding
    metadata: { name: telemetry }
    roleRef: { apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: view }
    subjects: [{ kind: ServiceAccount, name: default, namespace: default }]
  - apiVersion: v1
    kind: Service
    metadata: { name: chat }
    spec: { selector: { app: chat }, ports: [{ port: 80 }] }
  - apiVersion: apps/v1
    kind: Deployment
    metadata: { name: chat }
    spec:
      replicas: 2
      selector: { matchLabels: { app: chat } }
      template:
        metadata: { labels: { app: chat } }
        spec: { containers: [{ name: chat, image: registry.example/chat, ports: [{ containerPort: 80 }] }] }
  - apiVersion: v1
    kind: Service
    metadata: { name: model }
    spec: { selector: { app: model }, ports: [{ port: 80 }] }
  - apiVersion: apps/v1
    kind: Deployment
    metadata: { name: model }
    spec:
      replicas: 60
      selector: { matchLabels: { app: model } }
      template:
        metadata: { labels: { app: model } }
        spec: { containers: [{ name: model, image: registry.example/model, ports: [{ containerPort: 80 }] }] }

traffic:
  - { name: chats, to: "http://chat/", rate: 3/s, from: 1m, client: python-requests, timeout: 2s }

story:
  - when: { ready: all }
  - at: 90s
    say: The telemetry service is rolled out to every node.
    apply:
      apiVersion: apps/v1
      kind: DaemonSet
      metadata: { name: telemetry }
      spec:
        selector: { matchLabels: { app: telemetry } }
        template:
          metadata: { labels: { app: telemetry } }
          spec: { containers: [{ name: telemetry, image: registry.example/telemetry }] }
  - after: 4m
    say: The network blocks the service, so that the API server can come back. OpenAI took two more measures.
    cut: { between: [{ pod: { matching: app=telemetry, pick: all } }, { component: kube-apiserver }] }
  - when: { clientsSee: { nodes: { count: ">= 1" } } }
    say: Now the service can be deleted.
    delete: daemonset/telemetry
  - after: 1m

expect:
  - traffic: { success: ">= 99%" }
    say: services find each other

assume: [unknown-images]
