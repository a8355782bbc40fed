# yaml-language-server: $schema=../story.schema.json
name: all regions lose their routes
theme: Names and networks
question: Are regions independent if the same clock updates all their nodes?
outage:
  by: Datadog
  date: 2023-03-08
  source: https://www.datadoghq.com/blog/engineering/2023-03-08-deep-dive-into-platform-level-impact/
  cluster: tens of thousands of nodes with Cilium in five regions; here nine nodes, and two minutes for the hour
  standIn: >-
    Three zones of one cluster stand in for regions with their own clusters, and a fault for the systemd update.
about: >-
  Datadog rolls out its changes region by region, but each node also installs security updates automatically, between 6
  and 7 UTC. One such update restarts systemd-networkd, which deletes the routing rules of the network plugin. More than
  60 % of the nodes lose their network, in all regions within the same hour. They come back only when they are restarted
  or replaced. Regions that share a clock and a source of updates are not independent. Here the update reaches all
  nodes.

variants:
  fixed:
    about: Nodes install nothing automatically, as at Datadog afterwards. Updates come with new machines, one by one.
    set:
      story[1]:
        at: 1m
        say: New machines with the update replace the nodes, one after the other.
        upgrade: { node: { pick: all }, to: "1.36", replace: true }
      story[2]: null
      story[3]: null
      story[4]: null
      story[5]: null

cluster:
  zones: [us1, eu1, us3]
  nodes:
    - { count: 3, capacity: { cpu: 2 }, labels: { updates: first } }
    - { count: 3, capacity: { cpu: 2 }, labels: { updates: second } }
    - { count: 3, capacity: { cpu: 2 }, labels: { updates: third } }

manifests:
  - apiVersion: v1
    kind: Service
    metadata: { name: intake }
    spec: { selector: { app: intake }, ports: [{ port: 80 }] }
  - apiVersion: apps/v1
    kind: Deployment
    metadata: { name: intake }
    spec:
      replicas: 9
      selector: { matchLabels: { app: intake } }
      template:
        metadata: { labels: { app: intake } }
        spec:
          containers:
            - name: intake
              image: registry.example/intake
              ports: [{ containerPort: 80 }]
              resources: { requests: { cpu: 1500m } }
              readinessProbe: { httpGet: { path: /ready, port: 80 }, periodSeconds: 2 }
              lifecycle: { preStop: { sleep: { seconds: 3 } } }

traffic:
  - { name: uploads, to: "http://intake/", rate: 10/s, from: 20s, client: { like: browser, retries: 2 } }

story:
  - when: { ready: all }
  - at: 1m
    say: It is 6 UTC. In each region, the first node installs the update and loses its routes.
    flushRoutes: { node: { matching: updates=first, pick: all } }
  - at: 2m
    say: The next nodes follow.
    flushRoutes: { node: { matching: updates=second, pick: all } }
  - at: 3m
    say: It is 7 UTC, and the last nodes have the update.
    flushRoutes: { node: { matching: updates=third, pick: all } }
  - at: 5m
    say: The nodes run, but nothing reaches them.
    show: [nodes]
  - say: The nodes are restarted.
    restart: { node: { pick: all } }

end: 7m

expect:
  - traffic: { of: uploads, success: ">= 99%" }
    say: customers can upload their metrics during the update

assume: [unknown-images]
