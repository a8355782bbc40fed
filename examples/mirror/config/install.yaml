apiVersion: v1
kind: ServiceAccount
metadata: { name: mirror }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: { name: mirror }
rules:
  - { apiGroups: [""], resources: [configmaps], verbs: [list] }
  - { apiGroups: [""], resources: [secrets], verbs: [create] }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: { name: mirror }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: mirror }
subjects: [{ kind: ServiceAccount, name: mirror, namespace: default }]
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: mirror }
spec:
  selector: { matchLabels: { app: mirror } }
  template:
    metadata: { labels: { app: mirror } }
    spec:
      serviceAccountName: mirror
      containers:
        - name: manager
          image: example.com/mirror:1.0
          command: [/manager]
          args: [--interval=10s]
          readinessProbe: { httpGet: { port: 8081, path: /readyz } }
