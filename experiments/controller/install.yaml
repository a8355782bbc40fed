# Deploys the Box controller of go/: two replicas that elect a leader, and a webhook with a certificate from cert-manager.
apiVersion: v1
kind: ServiceAccount
metadata: { name: boxes }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: { name: boxes }
rules:
  - { apiGroups: [example.com], resources: [boxes], verbs: [list, watch] }
  - { apiGroups: [""], resources: [configmaps], verbs: [get, create, update, patch, delete] }
  - { apiGroups: [coordination.k8s.io], resources: [leases], verbs: [get, create, update] }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: { name: boxes }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: boxes }
subjects: [{ kind: ServiceAccount, name: boxes, namespace: default }]
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: boxes }
spec:
  replicas: 2
  selector: { matchLabels: { app: boxes } }
  template:
    metadata: { labels: { app: boxes } }
    spec:
      serviceAccountName: boxes
      containers:
        - name: manager
          image: example.com/boxes:1.0
          args: [-leader-elect, -webhook-certs=/certs]
          readinessProbe: { tcpSocket: { port: 9443 } }
          volumeMounts: [{ name: certs, mountPath: /certs }]
      volumes: [{ name: certs, secret: { secretName: boxes-webhook } }]
---
apiVersion: v1
kind: Service
metadata: { name: boxes }
spec:
  selector: { app: boxes }
  ports: [{ port: 443, targetPort: 9443 }]
---
apiVersion: cert-manager.io/v1
kind: Issuer
metadata: { name: boxes }
spec: { selfSigned: {} }
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata: { name: boxes }
spec: { secretName: boxes-webhook, dnsNames: [boxes.default.svc], issuerRef: { name: boxes } }
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata:
  name: boxes
  annotations: { cert-manager.io/inject-ca-from: default/boxes }
webhooks:
  - name: boxes.example.com
    admissionReviewVersions: [v1]
    sideEffects: None
    clientConfig: { service: { namespace: default, name: boxes, path: /validate } }
    rules: [{ apiGroups: [example.com], apiVersions: [v1], operations: [CREATE, UPDATE], resources: [boxes] }]
