name: etcd loses its leader again and again
about: >-
  Two of three etcd members must agree on each write, so one member may fail. The leader crashes every 20 seconds, and
  another one takes over within 3 seconds. Every change is still applied, exactly once. When two of the three members
  are down, nothing can be written until one returns.
theme: The control plane
question: etcd loses its leader every 20 seconds. Does the API still apply every change?

cluster:
  nodes: 3
  controlPlane: { etcd: 3, kube-apiserver: 3, kube-scheduler: 2, kube-controller-manager: 2 }

manifests:
  - apiVersion: v1
    kind: Service
    metadata: { name: shop }
    spec: { selector: { app: shop }, ports: [{ port: 80 }] }
  - apiVersion: apps/v1
    kind: Deployment
    metadata: { name: shop }
    spec:
      replicas: 3
      selector: { matchLabels: { app: shop } }
      template:
        metadata: { labels: { app: shop } }
        spec:
          containers:
            - name: shop
              image: registry.example/shop:1
              ports: [{ containerPort: 80 }]
              readinessProbe: { httpGet: { path: /healthz, port: 80 }, periodSeconds: 2 }
              lifecycle: { preStop: { sleep: { seconds: 10 } } }

traffic:
  - { name: visitors, to: "http://shop/", rate: 10/s, from: 15s }

story:
  - when: { ready: all }
  - after: 10s
    say: The current leader crashes and returns 10 seconds later.
    crash: { component: etcd, replica: leader }
    for: 10s
    every: 20s
    times: 6
  - after: 1s
    say: Meanwhile a Deployment is scaled every 7 seconds.
    random:
      - scale: { deployment/shop: 2 }
      - scale: { deployment/shop: 4 }
      - scale: { deployment/shop: 6 }
    every: 7s
    times: 17
  - after: 2m5s
    say: Two of three members are down. Nothing can be written, but running pods keep running.
    crash: { component: etcd, replica: 0 }
    for: 30s
  - crash: { component: etcd, replica: 1 }
    for: 1m
  - after: 35s
    say: One member is back, and two of three are a majority.
    scale: { deployment/shop: 3 }
  - when: { ready: all, pods: { matching: app=shop, ready: true, count: 3 } }
    within: 30s

expect:
  - event: { reason: NodeNotReady, count: 0 }
    pods: { restarts: ">= 1", count: 0 }
    say: no node became NotReady, and no container restarted
  - answers: all
    within: 30s
    say: every Service answers
  - traffic: { success: ">= 99.9%" }
    say: at least 99.9 % of the requests are answered

assume: [unknown-images]
