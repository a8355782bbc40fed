apiVersion: v1
kind: Service
metadata:
  name: "{{ .Release.Name }}"
spec:
  clusterIP: None
  selector: { app: "{{ .Release.Name }}" }
  ports:
    - port: 5432
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: "{{ .Release.Name }}"
spec:
  serviceName: "{{ .Release.Name }}"
  replicas: 2
  selector:
    matchLabels: { app: "{{ .Release.Name }}" }
  template:
    metadata:
      labels: { app: "{{ .Release.Name }}" }
    spec:
      containers:
        - name: database
          image: "{{ .Values.image }}"
          env:
            - { name: POSTGRES_HOST_AUTH_METHOD, value: trust }
          readinessProbe:
            exec: { command: [pg_isready, -U, postgres] }
          volumeMounts:
            - { name: data, mountPath: /var/lib/postgresql/data }
  volumeClaimTemplates:
    - metadata: { name: data }
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: { storage: "{{ .Values.storage }}" }
