name: a retry storm outlives its cause
about: >-
  A shop uses 60 % of the capacity of its payment service. The service hangs for 20 seconds, then works again. But by
  now every request arrives three times, because the clients retry.
theme: Your own programs
question: A service hangs for 20 seconds, and its clients retry. Does it recover?

cluster:
  nodes: 3
  images:
    - image: registry.example/payments
      workload: { cpuMsPerRequest: 10, latencyMs: 5 }

manifests:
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
        spec:
          containers:
            - name: payments
              image: registry.example/payments
              ports: [{ containerPort: 80 }]
              resources: { requests: { cpu: 500m }, limits: { cpu: 500m } }

traffic:
  - { name: shop, to: "http://payments/", rate: 60/s, from: 10s, client: { like: go, timeout: 1s, retries: 2 } }

story:
  - when: { ready: all }
  - after: 1m
    say: Both pods hang for 20 seconds.
    hang: { pod: { matching: app=payments, pick: all } }
    for: 20s

end: 6m

expect:
  - traffic: { of: shop, during: before, success: ">= 99%" }
    say: before the fault all is well
  - traffic: { of: shop, during: after, success: "< 10%" }
    say: the payment service never recovers
