# yaml-language-server: $schema=../story.schema.json
name: a cronjob takes the ingress down
theme: The control plane
question: Can a CronJob make the ingress return 404?
outage:
  by: Zalando
  date: 2019-05 # of the talk; the outage was before September 2018
  source: https://fr2.slideshare.net/try_except_/kubernetes-failure-stories-kubecon-europe-barcelona
  cluster: one of many on AWS, long before this talk; here three nodes, and an API server with room for some 150 pods
about: >-
  A CronJob is meant to run one Job at a time, but that setting is indented too far and has no effect. Its pods pile up
  until the API server runs out of memory. Skipper, the ingress proxy, loses its routes when it cannot read the API, and
  returns 404 although the application is healthy. Anyone who can create pods can take down the API, so whatever serves
  customers must work without it. The slides say little, so the story assumes how the pods pile up and how they are
  deleted in the end. Here a new Job starts 30 pods each minute, and all of them fail.

variants:
  fixed:
    about: The CronJob runs one Job at a time, and each Job has a deadline, as on the slides.
    set:
      cronjob/export.spec.concurrencyPolicy: Forbid
      cronjob/export.spec.jobTemplate.spec.activeDeadlineSeconds: 120
      story[2]: null
  keeps-routes:
    about: The API server still dies, but Skipper keeps its last routes and stays ready. The slides list this fix too.
    set: { "cluster.images[0].workload.routing": null }

cluster:
  nodes: 3
  settings: { kube-apiserver: { memory-limit: 254Mi } }
  images:
    - image: registry.example/skipper
      workload: { ingressController: skipper, routing: { onFailedPoll: [drop-routes, fail-probes] } }
    - { image: registry.example/export, workload: { exitAfterMs: 1000, exitCode: 1 } }

manifests:
  - apiVersion: rbac.authorization.k8s.io/v1
    kind: ClusterRoleBinding
    metadata: { name: skipper }
    roleRef: { apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: view }
    subjects: [{ kind: ServiceAccount, name: default, namespace: default }]
  - apiVersion: apps/v1
    kind: DaemonSet
    metadata: { name: skipper }
    spec:
      selector: { matchLabels: { app: skipper } }
      template:
        metadata: { labels: { app: skipper } }
        spec:
          containers:
            - name: skipper
              image: registry.example/skipper
              ports: [{ containerPort: 9999 }]
              readinessProbe: { httpGet: { path: /kube-system/healthz, port: 9999 }, periodSeconds: 5 }
  - apiVersion: v1
    kind: Service
    metadata: { name: skipper }
    spec: { selector: { app: skipper }, ports: [{ port: 9999 }] }
  - apiVersion: networking.k8s.io/v1
    kind: Ingress
    metadata: { name: login }
    spec: { defaultBackend: { service: { name: login, port: { number: 80 } } } }
  - apiVersion: v1
    kind: Service
    metadata: { name: login }
    spec: { selector: { app: login }, ports: [{ port: 80 }] }
  - apiVersion: apps/v1
    kind: Deployment
    metadata: { name: login }
    spec:
      replicas: 2
      selector: { matchLabels: { app: login } }
      template:
        metadata: { labels: { app: login } }
        spec: { containers: [{ name: app, image: registry.example/login, ports: [{ containerPort: 80 }] }] }

traffic:
  - { name: logins, to: "http://skipper:9999/", rate: 5/s, from: 30s }

story:
  - when: { ready: all }
  - at: 50s
    say: A CronJob is created. Its pods begin to pile up.
    apply:
      apiVersion: batch/v1
      kind: CronJob
      metadata: { name: export }
      spec:
        schedule: "* * * * *"
        jobTemplate:
          spec:
            parallelism: 30
            backoffLimit: 1000 # Early Jobs had no such limit.
            template:
              spec:
                # "concurrencyPolicy: Forbid" was here, but belongs next to the schedule. The API ignored it.
                # Today kubectl refuses a field in the wrong place.
                restartPolicy: Never
                containers: [{ name: export, image: registry.example/export }]
  - at: 8m
    say: The API server dies on every start. List requests and new pods are blocked, so that the old ones can be deleted.
    steps:
      - { refuse: { message: object.list, error: 503 }, for: 30s }
      - { refuse: { message: object.create, resource: pods, error: 503 }, for: 80s }
      - restart: { component: kube-apiserver }
      - { after: 5s, delete: cronjob/export }
      - delete: { pod: { matching: job-name, pick: all } }

end: 9m30s

expect:
  - traffic: { of: logins, success: ">= 99%" }
    say: customers can log in, whatever the CronJob does

assume: [proxies, unknown-images]
