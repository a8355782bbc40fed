# yaml-language-server: $schema=../story.schema.json
name: a label disappears
theme: Rollouts and upgrades
question: Can an upgrade that removes one label cut all pods off from each other?
outage:
  by: Reddit
  date: 2023-03-14
  source: https://www.reddit.com/r/RedditEng/comments/11xx5o0/you_broke_reddit_the_piday_outage/
  cluster: the largest cluster of the site, made with kubeadm and Calico; here seven nodes
about: >-
  The nodes learn the routes to each other's pods from a few route reflectors. These are the control plane nodes,
  selected years ago by their label "master". The upgrade from 1.23 to 1.24 removes this label, so no reflector is left
  and the nodes lose all routes to each other's pods. The outage lasted 314 minutes; restoring a backup ended it, and
  the cause was found only afterwards. A label is an interface, and somebody may depend on it.

variants:
  fixed:
    about: The reflectors are selected by the label that both versions have. This fix is the story's own.
    set: { network.route-reflectors: node-role.kubernetes.io/control-plane }
  full-mesh:
    about: >-
      All nodes exchange routes directly, which is the default. Only Reddit's largest, oldest clusters had reflectors.
    set: { cluster.settings: null }

cluster:
  version: "1.23"
  nodes:
    - count: 3
      prefix: control-
      labels: { node-role.kubernetes.io/control-plane: "" }
    - { count: 2, prefix: web-, labels: { pool: web } }
    - { count: 2, prefix: data-, labels: { pool: data } }
  settings:
    network: { route-reflectors: node-role.kubernetes.io/master }
  images:
    - { image: registry.example/web, workload: { dependencies: [{ target: "posts:80" }] } }

manifests:
  - apiVersion: v1
    kind: Service
    metadata: { name: web }
    spec: { selector: { app: web }, ports: [{ port: 80 }] }
  - apiVersion: apps/v1
    kind: Deployment
    metadata: { name: web }
    spec:
      replicas: 2
      selector: { matchLabels: { app: web } }
      template:
        metadata: { labels: { app: web } }
        spec:
          nodeSelector: { pool: web }
          containers: [{ name: app, image: registry.example/web, ports: [{ containerPort: 80 }] }]
  - apiVersion: v1
    kind: Service
    metadata: { name: posts }
    spec: { selector: { app: posts }, ports: [{ port: 80 }] }
  - apiVersion: apps/v1
    kind: Deployment
    metadata: { name: posts }
    spec:
      replicas: 2
      selector: { matchLabels: { app: posts } }
      template:
        metadata: { labels: { app: posts } }
        spec:
          nodeSelector: { pool: data }
          containers: [{ name: app, image: registry.example/posts, ports: [{ containerPort: 80 }] }]

traffic:
  - { name: page views, to: "http://web/", rate: 10/s, from: 20s }

story:
  - when: { ready: all }
  - at: 1m
    say: The control plane is upgraded to 1.24.
    upgrade: { component: control-plane, to: "1.24" }
  - at: 5m
    say: The upgrade is done, and no node is called master any more.
    show: [nodes, pods]
  - say: The old label is put back. Reddit restored a backup instead.
    label: { node/control-1: { node-role.kubernetes.io/master: "" } }

end: 6m30s

expect:
  - traffic: { of: page views, success: ">= 99%" }
    say: the site stays up during the upgrade

assume: [unknown-images]
