# yaml-language-server: $schema=../story.schema.json
name: DNS runs out of memory
theme: Names and networks
question: Can one unimportant service that times out take down DNS for all others?
outage:
  by: Zalando
  date: 2019-01-07
  source: https://github.com/zalando-incubator/kubernetes-on-aws/blob/dev/docs/postmortems/jan-2019-dns-outage.md
  cluster: a production cluster on AWS; here 3 nodes and few requests, so each query costs as much as 300 real ones
about: >-
  An unimportant service times out, and the calls to it are retried. The caller has no DNS cache, and with `ndots: 5`
  each new connection costs ten queries. CoreDNS exceeds its memory limit of 100Mi, and is killed again after each
  start. Now no name resolves, and product pages fail until the limit is raised by hand. One application must not be
  able to take down DNS for all others. In the report the caller's clients retry too, and the names are outside the
  cluster; here only the caller retries, and the slow service is inside.

variants:
  fixed:
    about: >-
      CoreDNS may use 2000Mi from the start, the limit that ended the outage. The report also plans a DNS cache on each
      node, which is not simulated.
    set: { "story.0.patch.kube-system/deploy/coredns.spec.template.spec.containers.0.resources.limits.memory": 2000Mi }
  final-dot:
    about: The name ends with a dot, so a lookup takes two queries, not ten. This fix is the story's own.
    set: { cluster.images.0.workload.dependencies.0.target: "reviews.default.svc.cluster.local.:80" }

cluster:
  nodes:
    - { count: 3, capacity: { cpu: 64, memory: 256Gi } }
  dns: pods
  settings: { kubelet: { resolv-conf: "nameserver 192.0.2.53\nsearch compute.internal" } }
  images:
    - image: registry.example/aggregator
      workload:
        dependencies:
          - target: reviews.default.svc.cluster.local:80
            required: false
            timeoutMs: 400
            client: { like: node, maxAge: 10s, retries: 9, backoff: 1ms }
          - { target: "catalog.example.com:80", client: { like: node, maxAge: 10s } }
    - image: registry.k8s.io/coredns/coredns
      workload: { memoryBytes: 19000000, dnsServer: { cpuMsPerQuery: 17, memoryBytesPerQuery: 2400000 } }

manifests:
  - apiVersion: v1
    kind: Service
    metadata: { name: aggregator }
    spec: { selector: { app: aggregator }, ports: [{ port: 80 }] }
  - apiVersion: apps/v1
    kind: Deployment
    metadata: { name: aggregator }
    spec:
      replicas: 2
      selector: { matchLabels: { app: aggregator } }
      template:
        metadata: { labels: { app: aggregator } }
        spec: { containers: [{ name: aggregator, image: registry.example/aggregator, ports: [{ containerPort: 80 }] }] }
  - apiVersion: v1
    kind: Service
    metadata: { name: reviews }
    spec: { selector: { app: reviews }, ports: [{ port: 80 }] }
  - apiVersion: v1
    kind: Pod
    metadata: { name: reviews, labels: { app: reviews } }
    spec: { containers: [{ name: reviews, image: registry.example/reviews, ports: [{ containerPort: 80 }] }] }

traffic:
  - { name: product pages, to: "http://aggregator/", rate: 15/s, timeout: 10s, from: 40s }

story:
  - say: CoreDNS gets its memory limit.
    patch:
      kube-system/deploy/coredns:
        spec: { template: { spec: { containers: [{ name: coredns, resources: { limits: { memory: 100Mi } } }] } } }
  - at: 70s
    say: A service that the pages can do without stops answering.
    hang: { pod: reviews }
    for: 150s
  - after: 2m
    show: [pods, traffic]
  - say: The CoreDNS limit is set to 2000Mi by hand.
    patch:
      kube-system/deploy/coredns:
        spec: { template: { spec: { containers: [{ name: coredns, resources: { limits: { memory: 2000Mi } } }] } } }

end: 4m

expect:
  - traffic: { success: ">= 99%" }
    say: product pages are shown without the unimportant service

assume: [outside-servers, unknown-images]
