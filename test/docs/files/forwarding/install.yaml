apiVersion: v1
kind: Namespace
metadata: { name: my-system }
---
apiVersion: v1
kind: Service
metadata: { name: my-operator-webhook-service, namespace: my-system }
spec:
  selector: { app: my-operator }
  ports: [{ port: 443, targetPort: 9443 }]
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata: { name: my-operator-validating-webhook-configuration }
webhooks:
  - name: vcronjob.kb.io
    admissionReviewVersions: [v1]
    sideEffects: None
    clientConfig: { service: { name: my-operator-webhook-service, namespace: my-system, path: /validate } }
    rules: [{ apiGroups: [batch.example.com], apiVersions: [v1], operations: [CREATE, UPDATE], resources: [cronjobs] }]
