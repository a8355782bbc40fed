# yaml-language-server: $schema=../story.schema.json
name: one slow application stops all
theme: Load balancers and proxies
question: Can one slow application make the whole ingress crash-loop?
outage:
  by: danielfm.me
  date: 2017-09-13
  source: https://danielfm.me/post/painless-nginx-ingress
  cluster: one NGINX ingress for all applications and environments; here two proxies that take 30 requests each
about: >-
  All applications share one NGINX ingress, and one of them starts responding very slowly. Its requests wait in the
  proxies until these accept nothing more, not even the kubelet's probes. The kubelet restarts the proxies, they fill up
  again, and soon all of them crash-loop. A liveness probe under load takes capacity away when it is needed most. The
  applications and their rates are assumed, and the date is that of the report.

variants:
  fixed:
    about: The proxies wait only a second for the slow application. The report advises timeouts, but gives no value.
    set: { ingress/reports.metadata.annotations: { nginx.ingress.kubernetes.io/proxy-read-timeout: "1" } }
  no-liveness-probe:
    about: The proxies are not restarted any more, but they are as full as before. This change is the story's own.
    set: { "deployment/ingress.spec.template.spec.containers[0].livenessProbe": null }

cluster:
  images:
    - { image: registry.example/nginx-ingress, workload: { ingressController: nginx, concurrency: 30 } }

manifests:
  - apiVersion: rbac.authorization.k8s.io/v1
    kind: ClusterRoleBinding
    metadata: { name: ingress }
    roleRef: { apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: cluster-admin } # To keep this short.
    subjects: [{ kind: ServiceAccount, name: default, namespace: default }]
  - apiVersion: apps/v1
    kind: Deployment
    metadata: { name: ingress }
    spec:
      replicas: 2
      selector: { matchLabels: { app: ingress } }
      template:
        metadata: { labels: { app: ingress } }
        spec:
          containers:
            - name: nginx
              image: registry.example/nginx-ingress
              ports: [{ containerPort: 80 }, { containerPort: 10254 }]
              readinessProbe: { httpGet: { path: /healthz, port: 10254 } }
              livenessProbe: { httpGet: { path: /healthz, port: 10254 } }
  - apiVersion: networking.k8s.io/v1
    kind: IngressClass
    metadata: { name: nginx }
    spec: { controller: k8s.io/ingress-nginx }
  - apiVersion: v1
    kind: Service
    metadata: { name: ingress }
    spec: { selector: { app: ingress }, ports: [{ port: 80 }] }
  - apiVersion: networking.k8s.io/v1
    kind: Ingress
    metadata: { name: shop }
    spec:
      ingressClassName: nginx
      rules: [{ host: shop.example }]
      defaultBackend: { service: { name: shop, port: { number: 80 } } }
  - apiVersion: v1
    kind: Service
    metadata: { name: shop }
    spec: { selector: { app: shop }, ports: [{ port: 80 }] }
  - apiVersion: apps/v1
    kind: Deployment
    metadata: { name: shop }
    spec:
      replicas: 2
      selector: { matchLabels: { app: shop } }
      template:
        metadata: { labels: { app: shop } }
        spec: { containers: [{ name: app, image: registry.example/shop, ports: [{ containerPort: 80 }] }] }
  - apiVersion: networking.k8s.io/v1
    kind: Ingress
    metadata: { name: reports }
    spec:
      ingressClassName: nginx
      rules: [{ host: reports.example }]
      defaultBackend: { service: { name: reports, port: { number: 80 } } }
  - apiVersion: v1
    kind: Service
    metadata: { name: reports }
    spec: { selector: { app: reports }, ports: [{ port: 80 }] }
  - apiVersion: apps/v1
    kind: Deployment
    metadata: { name: reports }
    spec:
      replicas: 2
      selector: { matchLabels: { app: reports } }
      template:
        metadata: { labels: { app: reports } }
        spec: { containers: [{ name: app, image: registry.example/reports, ports: [{ containerPort: 80 }] }] }

traffic:
  - { name: orders, to: "http://ingress/", host: shop.example, rate: 10/s, from: 20s }
  - { name: reports, to: "http://ingress/", host: reports.example, rate: 5/s, from: 20s, timeout: 2m }

story:
  - when: { ready: all }
  - at: 1m
    say: The reports application stops responding in time. The shop is healthy.
    hang: { pod: { matching: app=reports, pick: all } }
  - at: 5m30s
    show: pods
  - at: 6m
    say: The reports are fast again.
    heal: all

end: 8m

expect:
  - traffic: { of: orders, success: ">= 99%" }
    say: the shop takes orders while the reports are slow

assume: [proxies, unknown-images]
