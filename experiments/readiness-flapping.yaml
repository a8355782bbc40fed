name: readiness flaps behind a Service
about: >-
  A Service sends no requests to a pod that is not ready. A probe that fails although the pod works does no harm while other
  pods are ready. A pod that hangs loses its requests until its probe has failed failureThreshold times.
theme: Your own programs
question: A readiness probe fails intermittently. Does it matter?

cluster:
  nodes: 3
  images:
    - image: registry.example/shop
      workload: { startupMs: 1000, latencyMs: 20 }

manifests:
  - apiVersion: v1
    kind: Service
    metadata: { name: shop }
    spec: { selector: { app: shop }, ports: [{ port: 80, targetPort: 8080 }] }
  - apiVersion: apps/v1
    kind: Deployment
    metadata: { name: shop }
    spec:
      replicas: 4
      selector: { matchLabels: { app: shop } }
      template:
        metadata: { labels: { app: shop } }
        spec:
          containers:
            - name: shop
              image: registry.example/shop:1
              ports: [{ containerPort: 8080 }]
              # The pod is not ready after 2 failures in a row, 2 s apart.
              readinessProbe:
                httpGet: { path: /healthz, port: 8080 }
                periodSeconds: 2
                failureThreshold: 2

traffic:
  - { name: while a probe fails, to: "http://shop/", rate: 20/s, from: 20s, until: 1m55s }
  - { name: while a pod hangs, to: "http://shop/", rate: 20/s, from: 2m, until: 4m }

story:
  - at: 30s
    say: The readiness probe of a random pod fails for 10 seconds, although the pod answers requests.
    failProbes: { pod: { matching: app=shop, pick: random }, match: /healthz }
    for: 10s
    every: 15s
    times: 6
  - at: 2m
    say: A random pod hangs for 10 seconds.
    hang: { pod: { matching: app=shop, pick: random } }
    for: 10s
    every: 20s
    times: 6

end: 4m30s
expect:
  - traffic: { of: while a probe fails, success: ">= 100%" }
    say: all requests are answered while a probe fails
  - traffic: { of: while a pod hangs, success: ">= 90%" }
    say: at least 90 % of the requests are answered while a pod hangs
  - event: { reason: Unhealthy, about: "pod/shop-*", count: ">= 12" }
    say: the kubelet reported each failure
  - pods: { matching: app=shop, ready: true, restarts: 0, count: 4 }
    say: no container restarted, and all pods are ready again
