# yaml-language-server: $schema=../story.schema.json
name: a deployment resets the autoscaler
theme: Rollouts and upgrades
question: What does kubectl apply do to a Deployment that an autoscaler has scaled up?
outage:
  by: Kubernetes issues
  date: 2018-07-19
  source: https://github.com/kubernetes/kubernetes/issues/66385
  cluster: version 1.8 with an autoscaler of at least five pods; here the same five pods on three nodes
about: >-
  An autoscaler keeps at least five pods, but the manifest of their Deployment still says one replica. Each kubectl
  apply writes this number again. Four pods stop at once, since neither the autoscaler's minimum nor the limits of a
  rollout apply to it. The autoscaler brings them back at its next sync, and they need time to start. A field should
  have one owner. The source is a bug report and names no outage; the story assumes too much load for one pod.

variants:
  fixed:
    about: The manifest never had a replicas field. That advice is from the Kubernetes docs, not from the issue.
    set: { deployment/shop.spec.replicas: null }
  removed-later:
    about: The field is removed only now. kubectl apply then removes it in the cluster too, and its default is 1.
    set: { "story[1].apply.spec.replicas": null }

cluster:
  nodes: 3
  images:
    - { image: registry.example/shop, workload: { startupMs: 30000, cpuMsPerRequest: 100 } }

manifests:
  - apiVersion: v1
    kind: Service
    metadata: { name: shop }
    spec: { selector: { app: shop }, ports: [{ port: 80, targetPort: 8080 }] }
  - apiVersion: apps/v1
    kind: Deployment
    metadata: { name: shop }
    spec: &spec
      replicas: 1
      selector: { matchLabels: { app: shop } }
      template:
        metadata: { labels: { app: shop } }
        spec:
          containers:
            - name: shop
              image: registry.example/shop:1
              ports: [{ containerPort: 8080 }]
              resources: { limits: { cpu: 1 } }
              readinessProbe: { tcpSocket: { port: 8080 }, periodSeconds: 5 }
              lifecycle: { preStop: { sleep: { seconds: 5 } } }
  - apiVersion: autoscaling/v2
    kind: HorizontalPodAutoscaler
    metadata: { name: shop }
    spec:
      scaleTargetRef: { apiVersion: apps/v1, kind: Deployment, name: shop }
      minReplicas: 5
      maxReplicas: 10
      metrics: [{ type: Resource, resource: { name: cpu, target: { type: Utilization, averageUtilization: 60 } } }]

traffic:
  - { name: orders, to: "http://shop/", rate: 20/s, timeout: 3s, from: 90s }

story:
  - when: { endpoints: { shop: 5 } }
    say: The autoscaler has scaled the shop to five pods.
  - at: 150s
    say: The manifest is applied again. Only a label has changed.
    apply:
      apiVersion: apps/v1
      kind: Deployment
      metadata: { name: shop, labels: { team: checkout } }
      spec: *spec
  - after: 20s
    show: [pods, traffic]

end: 5m

expect:
  - traffic: { of: orders, success: ">= 99%" }
    say: changing a label loses no orders
