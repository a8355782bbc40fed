# yaml-language-server: $schema=../story.schema.json
name: a side container needs the registry
theme: Rollouts and upgrades
question: Can a container that no request needs take a whole site down?
outage:
  by: GitHub
  date: 2020-07-13
  source: https://github.blog/2020-08-05-github-availability-report-july-2020/
  cluster: several production clusters of unpublished size, for 4 h 25 min; here eight pods on four nodes, for minutes
about: >-
  After DNS maintenance, the nodes cannot reach the image registry. Then a sidecar container exceeds its memory limit,
  and with imagePullPolicy Always it cannot start again without the registry. No request needs this container, but a pod
  is ready only if all its containers are. A new deployment, meant to help, makes it worse. Whatever a restart needs is
  a production dependency. The story assumes the order and the pace at which the pods fail, and that the deployment does
  harm by stopping pods that work.

variants:
  fixed:
    about: Containers start from the images that their nodes have. GitHub removed the Always policy afterwards.
    set:
      deployment/web.spec.template.spec.containers[web].imagePullPolicy: IfNotPresent
      deployment/web.spec.template.spec.containers[side].imagePullPolicy: IfNotPresent
      story[4].leak.pod.matching: release=new # The deployment succeeds, so the pods that run are new ones.

cluster:
  nodes: 4
  images:
    - { image: registry.example/web, workload: { startupMs: 2000, latencyMs: 20 } }
    - { image: registry.example/side, workload: { memoryBytes: 50000000 } }

manifests:
  - apiVersion: v1
    kind: Service
    metadata: { name: web }
    spec: { selector: { app: web }, ports: [{ port: 80, targetPort: 8080 }] }
  - apiVersion: apps/v1
    kind: Deployment
    metadata: { name: web }
    spec:
      replicas: 8
      selector: { matchLabels: { app: web } }
      template:
        metadata: { labels: { app: web, release: old } }
        spec:
          containers:
            - name: web
              image: registry.example/web:1
              imagePullPolicy: Always
              ports: [{ containerPort: 8080 }]
              readinessProbe: { httpGet: { path: /healthz, port: 8080 }, periodSeconds: 5 }
              lifecycle: { preStop: { sleep: { seconds: 5 } } }
            - name: side
              image: registry.example/side:1
              imagePullPolicy: Always
              resources: { limits: { memory: 100Mi } }

traffic:
  - { name: page views, to: "http://web/", rate: 5/s }

story:
  - when: { ready: all }
  - at: 30s
    say: After DNS maintenance, the registry is unreachable. All pods keep running.
    registry: unavailable
  - at: 1m
    say: The sidecar of one pod exceeds its memory limit.
    leak: { pod: { matching: app=web }, container: side, rate: 20Mi/s }
  - at: 90s
    say: The site is deployed again, in the hope that this helps.
    patch: { deployment/web: { spec: { template: { metadata: { labels: { release: new } } } } } }
  - at: 150s
    say: The other sidecars exceed their limits, one after the other.
    leak: { pod: { matching: release=old, pick: all }, container: side, rate: 20Mi/s }
    swizzle: 1m
    for: 2m
  - at: 5m
    show: [pods, traffic]
  - say: The process that has cached the DNS records is restarted. The registry is reachable again.
    registry: available
  - when: { ready: all }
  - after: 1m
    show: traffic

expect:
  - traffic: { of: page views, success: ">= 99%" }
    say: the site stays up without its registry
