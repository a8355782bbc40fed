# yaml-language-server: $schema=../story.schema.json
name: pods that ask for too little CPU
theme: Capacity and scheduling
question: Can a deployment without a change overload nodes that had coped?
outage:
  by: PostHog
  date: 2025-10-28
  source: https://github.com/PostHog/post-mortems/blob/2a25176/2025-10-21-feature-flags-recurring-outages.md
  cluster: a feature flag service behind Envoy, of unpublished size; here 8 pods on nodes with 2 cores
about: >-
  The pods of a service request much less CPU than they use, so too many share a node. A routine deployment starts new
  pods, which need CPU to open their connections, and have 20 seconds for it. They miss that deadline and crash-loop,
  while the proxy retries slow requests. The scheduler and the autoscaler count requests, not usage, so no node is
  added. The story combines two outages that the report attributes to one cause: the deployment of 28 October, and the
  small requests and their fix on 30 October. It assumes the autoscaler, a startup probe for the 20 seconds, and one
  retry where Envoy had no limit. It leaves out Postgres and an overloaded Redis.

variants:
  fixed:
    about: The pods request the CPU that they need, so they spread over more nodes. PostHog did that on 30 October.
    set: { "deployment/flags.spec.template.spec.containers[flags].resources.requests.cpu": 900m }

cluster:
  nodes: 0
  nodeGroups:
    - { name: workers, min: 2, max: 6, capacity: { cpu: 2, memory: 8Gi }, boot: 20s }
  images:
    - image: registry.example/flags
      workload: { startupMs: 12000, startupCpuMs: 12000, cpuMsPerRequest: 260 }

manifests:
  - apiVersion: v1
    kind: Service
    metadata: { name: flags }
    spec: { selector: { app: flags }, ports: [{ port: 80 }] }
  - apiVersion: apps/v1
    kind: Deployment
    metadata: { name: flags }
    spec:
      replicas: 4
      selector: { matchLabels: { app: flags } }
      template:
        metadata: { labels: { app: flags } }
        spec:
          topologySpreadConstraints:
            - topologyKey: kubernetes.io/hostname
              maxSkew: 1
              whenUnsatisfiable: DoNotSchedule
              labelSelector: { matchLabels: { app: flags } }
          containers:
            - name: flags
              image: registry.example/flags:1
              ports: [{ containerPort: 80 }]
              resources: { requests: { cpu: 100m } } # It uses over 300m.
              startupProbe: { httpGet: { path: /ready, port: 80 }, periodSeconds: 2, failureThreshold: 10 }

traffic:
  - { name: flag requests, to: "http://flags/", rate: 10/s, from: 2m, timeout: 5s, client: { retries: 1 } }

story:
  - when: { ready: all }
  - say: The service grows to eight pods before the day's traffic starts.
    scale: { deployment/flags: 8 }
  - at: 3m
    say: A routine deployment replaces the pods. Their code is the same.
    patch: { deployment/flags: { spec: { template: { metadata: { annotations: { release: "2" } } } } } }
  - after: 2m
    show: [nodes, pods, traffic]
  - say: The CPU request of the pods is set to 900m.
    patch:
      deployment/flags:
        spec: { template: { spec: { containers: [{ name: flags, resources: { requests: { cpu: 900m } } }] } } }
  - after: 3m

expect:
  - traffic: { success: ">= 99%" }
    say: flag requests are answered during a deployment
