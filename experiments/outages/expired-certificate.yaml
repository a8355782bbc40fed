# yaml-language-server: $schema=../story.schema.json
name: a client certificate expires
theme: Load balancers and proxies
question: Can an expired certificate break nothing at first, and an API later?
outage:
  by: SysEleven
  date: 2024-02-10
  source: https://www.syseleven-status.net/incident/487
  cluster: managed clusters, at most 8 of them cut off for up to 95 minutes; here one of three, for 10 minutes
about: >-
  A company runs the API servers of its customers behind load balancers. A client certificate expires, and the
  configuration of the load balancers is no longer updated. Some API servers cannot be reached from outside until the
  certificate is renewed and the load balancer fails over. The report says nothing more, so the rest is assumed. Here
  the certificate belongs to the load balancer controller, and everything keeps working until an API server moves to a
  new machine. An expired certificate may block only changes, so its effect can come late.

variants:
  fixed:
    about: The certificate is renewed before it expires. The report names no preventive measure.
    set: { cluster.certificates: null }

cluster:
  nodes:
    - { count: 3, capacity: { cpu: 2 } }
  certificates: { cloud.conf: 2m }
  images:
    - { image: registry.example/kube-apiserver, workload: { startupMs: 5000, latencyMs: 10 } }

manifests:
  - apiVersion: v1
    kind: Service
    metadata: { name: red }
    spec: &service
      type: LoadBalancer
      externalTrafficPolicy: Local # The API server sees the addresses of its clients.
      loadBalancerIP: 203.0.113.1
      selector: { customer: red }
      ports: [{ port: 443, targetPort: 6443 }]
  - apiVersion: v1
    kind: Service
    metadata: { name: green }
    spec: { <<: *service, loadBalancerIP: 203.0.113.2, selector: { customer: green } }
  - apiVersion: v1
    kind: Service
    metadata: { name: blue }
    spec: { <<: *service, loadBalancerIP: 203.0.113.3, selector: { customer: blue } }
  - apiVersion: apps/v1
    kind: Deployment
    metadata: { name: red }
    spec:
      selector: { matchLabels: { customer: red } }
      template:
        metadata: { labels: { customer: red } }
        spec: &pod
          containers:
            - name: kube-apiserver
              image: registry.example/kube-apiserver
              ports: [{ containerPort: 6443 }]
              resources: { requests: { cpu: 1500m } }
              readinessProbe: { httpGet: { path: /readyz, port: 6443 }, periodSeconds: 2 }
  - apiVersion: apps/v1
    kind: Deployment
    metadata: { name: green }
    spec:
      selector: { matchLabels: { customer: green } }
      template: { metadata: { labels: { customer: green } }, spec: *pod }
  - apiVersion: apps/v1
    kind: Deployment
    metadata: { name: blue }
    spec:
      selector: { matchLabels: { customer: blue } }
      template: { metadata: { labels: { customer: blue } }, spec: *pod }

traffic:
  - { name: API calls of red, to: "http://203.0.113.1:443/", rate: 2/s, from: 1m }
  - { name: API calls of green, to: "http://203.0.113.2:443/", rate: 2/s, from: 1m }
  - { name: API calls of blue, to: "http://203.0.113.3:443/", rate: 2/s, from: 1m }

story:
  - when: { ready: all }
  - at: 2m
    say: The old client certificate reaches its expiry date.
  - at: 4m
    say: A machine is replaced. Its API server moves to the new one.
    join: [{ count: 1, capacity: { cpu: 2 } }]
  - after: 30s
    drain: node-1
  - at: 6m
    show: [nodes, pods, traffic]
  - at: 15m
    say: The certificate is renewed.
    renew: { component: kube-controller-manager }
  - restart: { component: kube-controller-manager }

end: 18m

expect:
  - traffic: { success: ">= 98%" }
    say: all customers reach their API servers
