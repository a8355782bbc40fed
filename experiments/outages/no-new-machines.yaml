# yaml-language-server: $schema=../story.schema.json
name: a region gives no new machines
theme: Capacity and scheduling
question: What does one lost spot machine cost while the cloud starts no new ones?
outage:
  by: Tonkean
  date: 2025-10-20
  source: >-
    https://www.tonkean.com/blog/the-aws-dynamodb-incident-when-the-cloud-doesnt-fall-down----but-you-still-cant-move
  cluster: clusters in us-east-1, where AWS started no machine for eight hours; here three machines, for minutes
about: >-
  A DynamoDB failure keeps AWS from starting machines, while running ones are unaffected. Tonkean stayed up, but could
  not add or replace a node, nor deploy safely. The story simulates what the report only fears: the cloud reclaims one
  spot machine. Its pods find no room, and the others cannot carry the load. Only machines that are already running are
  capacity that you can count on. This outage, its load and its fix are the story's own.

variants:
  fixed:
    about: Low-priority pods keep a spare machine running, and give way to other pods. This fix is the story's own.
    set: { deployment/spare.spec.replicas: 2 }
  usual-day:
    about: The cloud has machines, so the autoscaler replaces the lost one in time.
    set: { "story[1]": null, "story[6]": null }

cluster:
  nodes: [{ prefix: entry-, count: 1, capacity: { cpu: 500m } }] # Requests enter here. No pod fits.
  nodeGroups:
    - { name: spot, min: 3, max: 6, capacity: { cpu: 2500m, memory: 8Gi } }
  images:
    - { image: registry.example/api, workload: { startupMs: 2000, cpuMsPerRequest: 440 } }

manifests:
  - apiVersion: v1
    kind: Service
    metadata: { name: api }
    spec: { selector: { app: api }, ports: [{ port: 80, targetPort: 8080 }] }
  - apiVersion: apps/v1
    kind: Deployment
    metadata: { name: api }
    spec:
      replicas: 6
      selector: { matchLabels: { app: api } }
      template:
        metadata: { labels: { app: api } }
        spec:
          containers:
            - name: api
              image: registry.example/api:1
              ports: [{ containerPort: 8080 }]
              resources: { limits: { cpu: 1 } }
              readinessProbe: { tcpSocket: { port: 8080 }, periodSeconds: 5 }
              lifecycle: { preStop: { sleep: { seconds: 10 } } }
  - apiVersion: policy/v1
    kind: PodDisruptionBudget
    metadata: { name: api }
    spec: { maxUnavailable: 1, selector: { matchLabels: { app: api } } }
  - { apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: { name: spare }, value: -1 }
  - apiVersion: apps/v1
    kind: Deployment
    metadata: { name: spare }
    spec:
      replicas: 0 # The fix sets 2.
      selector: { matchLabels: { app: spare } }
      template:
        metadata: { labels: { app: spare } }
        spec:
          priorityClassName: spare
          containers: [{ name: pause, image: registry.k8s.io/pause, resources: { requests: { cpu: 1 } } }]

traffic:
  - name: API calls
    to: http://api/
    node: entry-1
    rate: 10/s
    from: 1m
    client: { like: python-requests, timeout: 15s }

story:
  - when: { ready: all }
  - at: 90s
    say: The cloud starts no more machines. Running ones are unaffected.
    soldOut: everywhere
    for: 5m
  - at: 2m
    say: The cloud gives notice for a spot machine, and its node is drained.
    steps: [{ drain: spot-1 }]
  - at: 4m
    say: Two minutes later the machine is gone.
    crash: { node: spot-1 }
  - delete: node/spot-1
  - at: 6m
    show: [nodes, pods, traffic]
  - at: 6m30s
    say: The cloud starts machines again. The autoscaler retries five minutes after its failed order.

end: 10m

expect:
  - traffic: { of: API calls, success: ">= 98%" }
    say: the service survives the loss of one machine
