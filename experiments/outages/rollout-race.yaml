# yaml-language-server: $schema=../story.schema.json
name: each deployment costs some requests
theme: Load balancers and proxies
question: Why do requests fail in a rollout although every pod shuts down gracefully?
outage:
  by: Ravelin
  date: 2019-07 # The report is of 26 July, and names no day of the errors.
  source: https://philpearl.github.io/post/k8s_ingress/
  cluster: an API behind the ingress of GKE, of unpublished size; here six pods on three nodes
about: >-
  A pod that a rollout replaces is told to stop at the same moment as the load balancer is told to remove it. The pod is
  faster, and closes its port while requests are still arriving. They get a 502, which integration tests noticed from
  time to time. A pod has to keep serving until the load balancer has caught up. The story assumes that the load
  balancer reaches the pods directly and needs ten seconds, so it may lose far more calls than Ravelin did.

variants:
  fixed:
    about: A preStop hook keeps each pod serving for the 30 seconds of its grace period, as the report advises.
    set:
      deployment/api.spec.template.spec.containers[api].lifecycle: { preStop: { sleep: { seconds: 30 } } }
  longer-shutdown:
    about: The program takes 20 seconds to shut down, but still closes its port first. That does not help.
    set: { "cluster.images[0].workload.shutdownMs": 20000 }

cluster:
  nodes: 3
  settings:
    # Google's load balancer retries a failed GET. The story assumes POST calls.
    kube-controller-manager: { load-balancers: { like: google-alb, repeatsReads: false } }
  images:
    - { image: registry.example/api, workload: { startupMs: 2000, latencyMs: 20 } }

manifests:
  - apiVersion: v1
    kind: Service
    metadata:
      name: api
      annotations: { cloud.google.com/neg: '{"ingress": true}' } # The load balancer needs no node ports.
    spec:
      type: LoadBalancer # It stands in for the load balancer of the Ingress.
      loadBalancerIP: 203.0.113.1
      selector: { app: api }
      ports: [{ port: 80, targetPort: 8080 }]
  - apiVersion: apps/v1
    kind: Deployment
    metadata: { name: api }
    spec:
      replicas: 6
      selector: { matchLabels: { app: api } }
      template:
        metadata: { labels: { app: api } }
        spec:
          # A new pod counts as ready when the load balancer uses it.
          readinessGates: [{ conditionType: cloud.google.com/load-balancer-neg-ready }]
          containers:
            - name: api
              image: registry.example/api:1
              ports: [{ containerPort: 8080 }]
              readinessProbe: { httpGet: { path: /healthz, port: 8080 }, periodSeconds: 2 }

traffic:
  - { name: API calls, to: "http://203.0.113.1/", rate: 20/s, from: 1m }

story:
  - when: { ready: all }
  - at: 90s
    say: A new version of the API is deployed.
    patch: { deployment/api: { spec: { template: { metadata: { annotations: { version: "2" } } } } } }
  - when: { ready: all }
    show: traffic
  - after: 30s
    say: The next one follows.
    patch: { deployment/api: { spec: { template: { metadata: { annotations: { version: "3" } } } } } }
  - when: { ready: all }
  - after: 30s
    show: traffic

expect:
  - traffic: { of: API calls, success: ">= 99.9%" }
    say: a deployment loses no calls
