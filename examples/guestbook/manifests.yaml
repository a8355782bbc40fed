apiVersion: v1
kind: Secret
metadata: { name: mariadb }
stringData: { password: only-an-example }
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: { name: mariadb }
spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Gi } } }
---
apiVersion: v1
kind: Service
metadata: { name: mariadb }
spec: { selector: { app: mariadb }, ports: [{ port: 3306 }] }
---
apiVersion: v1
kind: ReplicationController
metadata: { name: mariadb }
spec:
  replicas: 1
  template:
    metadata: { labels: { app: mariadb } }
    spec:
      volumes: [{ name: data, persistentVolumeClaim: { claimName: mariadb } }]
      containers:
        - name: mariadb
          image: mariadb:12
          args: [mariadbd, --innodb-flush-log-at-trx-commit=1]
          env:
            - { name: MARIADB_RANDOM_ROOT_PASSWORD, value: "yes" }
            - { name: MARIADB_DATABASE, value: guestbook }
            - { name: MARIADB_USER, value: guestbook }
            - { name: MARIADB_PASSWORD, valueFrom: { secretKeyRef: { name: mariadb, key: password } } }
          readinessProbe: { tcpSocket: { port: 3306 }, periodSeconds: 5 }
          volumeMounts: [{ name: data, mountPath: /var/lib/mysql }]
---
apiVersion: v1
kind: Service
metadata: { name: guestbook }
spec: { selector: { app: guestbook }, ports: [{ port: 80, targetPort: 8080 }] }
---
apiVersion: v1
kind: ReplicationController
metadata: { name: guestbook }
spec:
  replicas: 2
  template:
    metadata: { labels: { app: guestbook } }
    spec:
      containers:
        - name: php
          image: guestbook:1
          env: [{ name: DB_PASSWORD, valueFrom: { secretKeyRef: { name: mariadb, key: password } } }]
          readinessProbe: { tcpSocket: { port: 8080 }, periodSeconds: 5 }
---
apiVersion: v1
kind: Pod
metadata: { name: visitor, labels: { app: visitor } }
spec:
  # The visitor must remember its entries, so it stays away from the node that the story crashes.
  affinity:
    podAntiAffinity:
      requiredDuringSchedulingIgnoredDuringExecution:
        - { labelSelector: { matchLabels: { app: mariadb } }, topologyKey: kubernetes.io/hostname }
  containers: [{ name: visitor, image: "guestbook:1", command: [php, visitor.php] }]
