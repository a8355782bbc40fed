# yaml-language-server: $schema=../story.schema.json
name: a template deletes everything
theme: Rollouts and upgrades
question: What stops a deployment tool that is told to delete every service?
outage:
  by: Skyscanner
  date: 2021-08-25
  source: https://medium.com/@SkyscannerEng/how-a-couple-of-characters-brought-down-our-site-356ccaf1fbc3
  cluster: 478 services in many clusters of several regions, for 4½ hours; here two services in one cluster, for minutes
  standIn: Troupe has no templates and no Argo CD, so steps delete and restore the objects in its place.
about: >-
  A change that is meant to have no effect leaves the braces out of a template at the root of all configuration. It
  reaches all regions at once, and the result has no valid namespace. Argo CD makes the clusters match, and deletes
  every service. Spare clusters do not help, since all of them get the same change. Configuration with logic is code,
  and needs tests and a rollout region by region. One cluster cannot show that, so the fix here is the story's own.

variants:
  fixed:
    about: >-
      An admission policy refuses to delete namespaces, Deployments and Services that are not marked as retired. This
      fix is the story's own.
    set:
      story[1].refused: mark it as retired first
      manifests[5]:
        apiVersion: admissionregistration.k8s.io/v1
        kind: ValidatingAdmissionPolicy
        metadata: { name: keep }
        spec:
          matchConstraints:
            resourceRules:
              - apiGroups: ["", apps]
                apiVersions: [v1]
                resources: [namespaces, services, deployments]
                operations: [DELETE]
          validations:
            - { expression: "oldObject.metadata.?labels.retired.hasValue()", message: mark it as retired first }
      manifests[6]:
        apiVersion: admissionregistration.k8s.io/v1
        kind: ValidatingAdmissionPolicyBinding
        metadata: { name: keep }
        spec: { policyName: keep, validationActions: [Deny] }

cluster:
  nodes: 3
  images:
    - { image: registry.example/site, workload: { startupMs: 10000, dependencies: [{ target: "flights.travel:80" }] } }
    - { image: registry.example/flights, workload: { startupMs: 20000, latencyMs: 30 } }

manifests: &configuration
  - { apiVersion: v1, kind: Namespace, metadata: { name: travel } }
  - apiVersion: v1
    kind: Service
    metadata: { name: site, namespace: travel }
    spec: { selector: { app: site }, ports: [{ port: 80 }] }
  - apiVersion: apps/v1
    kind: Deployment
    metadata: { name: site, namespace: travel }
    spec:
      replicas: 3
      selector: { matchLabels: { app: site } }
      template:
        metadata: { labels: { app: site } }
        spec:
          containers: [{ name: site, image: "registry.example/site:1", readinessProbe: { tcpSocket: { port: 80 } } }]
  - apiVersion: v1
    kind: Service
    metadata: { name: flights, namespace: travel }
    spec: { selector: { app: flights }, ports: [{ port: 80 }] }
  - apiVersion: apps/v1
    kind: Deployment
    metadata: { name: flights, namespace: travel }
    spec:
      replicas: 3
      selector: { matchLabels: { app: flights } }
      template:
        metadata: { labels: { app: flights } }
        spec:
          containers:
            - { name: flights, image: "registry.example/flights:1", readinessProbe: { tcpSocket: { port: 80 } } }

traffic:
  - { name: searches, to: "http://site.travel/", rate: 5/s }

story:
  - when: { ready: all }
  - after: 1m
    say: The new configuration has no valid namespace. The deployment tool tries to delete everything that is not in it.
    delete:
      - travel/deployment/site
      - travel/service/site
      - travel/deployment/flights
      - travel/service/flights
      - namespace/travel
  - after: 3m
    show: [pods, traffic]
  - say: The old configuration is put back, and the tool applies it.
    apply: *configuration
  - when: { ready: all }
  - after: 1m
    show: traffic

expect:
  - traffic: { of: searches, success: ">= 99.9%" }
    say: the site survives a bad configuration
