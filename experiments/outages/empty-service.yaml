# yaml-language-server: $schema=../story.schema.json
name: a service without pods stops a bank
theme: Load balancers and proxies
question: Can a Service that nobody uses keep all proxies from routing?
outage:
  by: Monzo
  date: 2017-10-27
  source: https://community.monzo.com/t/resolved-current-account-payments-may-fail-major-outage-27-10-2017/26296/95
  cluster: several hundred services and several hundred linkerds on AWS; here three of each
about: >-
  All calls between services go through linkerd, which reads their addresses from the API. A new service is scaled to
  zero, its Service stays, and nothing happens. A day later payments fail, because a bug after an etcd change has left
  linkerd with stale addresses; this part is not simulated. All linkerds are restarted to fix it, but this version
  cannot read a Service without endpoints when it starts, so now all calls fail. A restart is a change too: the program
  encounters everything that has changed since its last start. The story assumes a rolling restart, and a readiness
  probe that notices nothing.

variants:
  fixed:
    about: Linkerd has a newer version that can read a Service without endpoints, as the report plans.
    set: { "cluster.images[0].workload.routing.needsEndpoints": false }

cluster:
  nodes: 3
  images:
    - image: buoyantio/linkerd
      workload: { meshProxy: linkerd, startupMs: 5000, routing: { needsEndpoints: true } }
    - image: registry.example/payments
      workload: { dependencies: [{ target: "linkerd:4140", host: ledger }] }

manifests:
  - apiVersion: rbac.authorization.k8s.io/v1
    kind: RoleBinding
    metadata: { name: linkerd }
    roleRef: { apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: view }
    subjects: [{ kind: ServiceAccount, name: default, namespace: default }]
  - apiVersion: apps/v1
    kind: DaemonSet
    metadata: { name: linkerd }
    spec:
      selector: { matchLabels: { app: linkerd } }
      template:
        metadata: { labels: { app: linkerd } }
        spec:
          containers:
            - name: linkerd
              image: buoyantio/linkerd
              ports: [{ containerPort: 4140 }, { containerPort: 9990 }]
              readinessProbe: { httpGet: { path: /admin/ping, port: 9990 }, periodSeconds: 2 }
              lifecycle: { preStop: { sleep: { seconds: 3 } } }
  - apiVersion: v1
    kind: Service
    metadata: { name: linkerd }
    spec: { selector: { app: linkerd }, ports: [{ port: 4140 }] }
  - apiVersion: v1
    kind: Service
    metadata: { name: payments }
    spec: { selector: { app: payments }, ports: [{ port: 80 }] }
  - apiVersion: apps/v1
    kind: Deployment
    metadata: { name: payments }
    spec:
      replicas: 2
      selector: { matchLabels: { app: payments } }
      template:
        metadata: { labels: { app: payments } }
        spec: { containers: [{ name: app, image: registry.example/payments, ports: [{ containerPort: 80 }] }] }
  - apiVersion: v1
    kind: Service
    metadata: { name: ledger }
    spec: { selector: { app: ledger }, ports: [{ port: 80 }] }
  - apiVersion: apps/v1
    kind: Deployment
    metadata: { name: ledger }
    spec:
      replicas: 2
      selector: { matchLabels: { app: ledger } }
      template:
        metadata: { labels: { app: ledger } }
        spec: { containers: [{ name: app, image: registry.example/ledger, ports: [{ containerPort: 80 }] }] }
  - apiVersion: v1
    kind: Service
    metadata: { name: feature }
    spec: { selector: { app: feature }, ports: [{ port: 80 }] }
  - apiVersion: apps/v1
    kind: Deployment
    metadata: { name: feature }
    spec:
      replicas: 1
      selector: { matchLabels: { app: feature } }
      template:
        metadata: { labels: { app: feature } }
        spec: { containers: [{ name: app, image: registry.example/feature, ports: [{ containerPort: 80 }] }] }

traffic:
  - { name: payments, to: "http://linkerd:4140/", host: payments, rate: 10/s, from: 30s }

story:
  - when: { ready: all }
  - at: 1m
    say: A new service has a problem, and is scaled to zero. Its Service stays.
    scale: { deployment/feature: 0 }
  - at: 2m
    say: All linkerds are restarted. Each new one is Ready.
    patch: { daemonset/linkerd: { spec: { template: { metadata: { annotations: { restarted: "1" } } } } } }
  - at: 5m
    say: The Service without pods is deleted.
    delete: service/feature

end: 6m

expect:
  - traffic: { of: payments, success: ">= 99%" }
    say: payments continue while the proxies restart

assume: [proxies, uncalled-services, unknown-images]
