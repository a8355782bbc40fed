# yaml-language-server: $schema=../story.schema.json
name: two versions leave their rules on one node
theme: Rollouts and upgrades
question: Can an upgrade of kube-proxy break a cluster after it was rolled back?
outage:
  by: CircleCI
  date: 2023-03-14
  source: https://status.circleci.com/incidents/dcqb3fykhgvg
  cluster: the main production cluster in the middle of an upgrade; here three nodes
about: >-
  Part of an upgrade is rolled back, and retried in a different way the next day. Then kube-proxy fails to write its
  rules when pods change, and calls between services fail until the nodes are restarted one by one. The report names two
  causes: kube-proxy and the kubelet had different versions, and the format of the rules had changed. The story leaves
  out the second attempt, and its kubelets do no harm. It assumes a Service with local traffic, and that kube-proxy goes
  back from 1.24 to 1.23 and fails on chains that only 1.24 knows. A rollback does not undo what a version has left on a
  node.

variants:
  fixed:
    about: The rollback uses new machines, which have no rules from the other version. This fix is the story's own.
    set:
      story[2].upgrade: { node: { pick: all }, to: "1.23", replace: true }
      story[4]: null

cluster:
  version: "1.23"
  nodes: 3

manifests:
  - apiVersion: v1
    kind: Service
    metadata: { name: gateway }
    spec: { type: NodePort, externalTrafficPolicy: Local, selector: { app: gateway }, ports: [{ port: 80 }] }
  - apiVersion: apps/v1
    kind: DaemonSet
    metadata: { name: gateway }
    spec:
      selector: { matchLabels: { app: gateway } }
      template:
        metadata: { labels: { app: gateway } }
        spec: { containers: [{ name: app, image: registry.example/gateway, ports: [{ containerPort: 80 }] }] }
  - apiVersion: v1
    kind: Service
    metadata: { name: jobs }
    spec: { selector: { app: jobs }, ports: [{ port: 80 }] }
  - apiVersion: apps/v1
    kind: Deployment
    metadata: { name: jobs }
    spec:
      replicas: 3
      selector: { matchLabels: { app: jobs } }
      template:
        metadata: { labels: { app: jobs } }
        spec:
          containers:
            - name: app
              image: registry.example/jobs
              ports: [{ containerPort: 80 }]
              readinessProbe: { httpGet: { path: /ready, port: 80 }, periodSeconds: 2 }
              lifecycle: { preStop: { sleep: { seconds: 3 } } }

traffic:
  - { name: job starts, to: "http://jobs/", rate: 10/s, from: 20s, client: { like: browser, retries: 2 } }

story:
  - when: { ready: all }
  - at: 30s
    say: The control plane and kube-proxy are upgraded to 1.24. The kubelets still run 1.23.
    upgrade: { component: control-plane, to: "1.24" }
  - at: 2m30s
    say: Some metrics are missing, so kube-proxy goes back to 1.23. All seems well again.
    upgrade: { component: kube-proxy, to: "1.23" }
  - at: 4m
    say: Pods are replaced, first those of the gateway and then those that start jobs.
    steps:
      - patch: { daemonset/gateway: { spec: { template: { metadata: { labels: { release: "2" } } } } } }
      - after: 20s
        patch: { deployment/jobs: { spec: { template: { metadata: { labels: { release: "2" } } } } } }
  - at: 7m
    say: All pods are Ready, but requests go to the old ones. Here all nodes are restarted at once.
    restart: { node: { pick: all } }

end: 8m30s

expect:
  - traffic: { of: job starts, success: ">= 99%" }
    say: jobs start while pods are replaced

assume: [unknown-images]
