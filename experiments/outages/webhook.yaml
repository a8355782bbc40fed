# yaml-language-server: $schema=../story.schema.json
name: a webhook that guards everything
theme: The control plane
question: Can one hung policy pod make a cloud destroy all nodes?
outage:
  by: Jetstack
  date: "2019"
  source: https://blog.jetstack.io/blog/gke-webhook-outage/
  cluster: a development cluster on GKE for many teams; here 3 nodes, repaired after 3 minutes of silence and not 10
about: >-
  A webhook sends every write in the cluster to a policy server, although its rules are only about Ingresses and
  Services. The server stops answering, and no liveness probe restarts it. The kubelets cannot report, so the cloud
  replaces their nodes again and again, until somebody deletes the webhook. A webhook for everything is part of the
  control plane. In the report it kept an API server from starting during an upgrade, and the kubelets failed because
  the API was down at times. The story has no upgrade: its webhook itself blocks the status and the Leases of the nodes.

variants:
  fixed:
    about: The webhook checks only Ingresses and Services in the namespaces of the teams, as at Jetstack afterwards.
    set:
      story.1.apply.webhooks.0.rules.0.resources: [ingresses, services]
      story.1.apply.webhooks.0.namespaceSelector: { matchLabels: { kubernetes.io/metadata.name: default } }
  liveness-probe:
    about: The webhook still checks everything, but a liveness probe restarts its server. Jetstack added one too.
    set:
      { "deployment/opa.spec.template.spec.containers[opa].livenessProbe": { httpGet: { path: /health, port: 8443 } } }

cluster:
  nodes: 0
  nodeGroups:
    - { name: pool, min: 3, max: 3, repair: 2m }

manifests:
  - apiVersion: v1
    kind: Service
    metadata: { name: opa }
    spec: { selector: { app: opa }, ports: [{ port: 443, targetPort: 8443 }] }
  - apiVersion: apps/v1
    kind: Deployment
    metadata: { name: opa }
    spec:
      selector: { matchLabels: { app: opa } }
      template:
        metadata: { labels: { app: opa } }
        spec: { containers: [{ name: opa, image: registry.example/opa, ports: [{ containerPort: 8443 }] }] }
  - apiVersion: v1
    kind: Service
    metadata: { name: app }
    spec: { selector: { app: app }, ports: [{ port: 80 }] }
  - apiVersion: apps/v1
    kind: Deployment
    metadata: { name: app }
    spec:
      replicas: 6
      selector: { matchLabels: { app: app } }
      template:
        metadata: { labels: { app: app } }
        spec: { containers: [{ name: app, image: registry.example/app, ports: [{ containerPort: 80 }] }] }

traffic:
  - { name: requests, to: "http://app/", rate: 5/s, from: 20s }

story:
  - when: { ready: all }
  - after: 10s
    say: From now on the policy server checks writes.
    apply:
      apiVersion: admissionregistration.k8s.io/v1
      kind: ValidatingWebhookConfiguration
      metadata: { name: opa }
      webhooks:
        - name: opa.example.com
          failurePolicy: Fail # The report does not show its configuration.
          admissionReviewVersions: [v1]
          sideEffects: None
          clientConfig: { service: { namespace: default, name: opa } }
          rules: [{ apiGroups: ["*"], apiVersions: ["*"], resources: ["*/*"], operations: [CREATE, UPDATE] }]
  - after: 1m
    say: The policy server stops answering.
    hang: { pod: { matching: app=opa } }
  - after: 8m
    show: [nodes, pods, traffic]
  - say: The webhook is deleted.
    delete: validatingwebhookconfiguration/opa
  - after: 5m

expect:
  - traffic: { success: ">= 99.9%" }
    say: the applications of the teams respond
  - ready: all
    within: 10m

assume: [webhooks, unknown-images]
