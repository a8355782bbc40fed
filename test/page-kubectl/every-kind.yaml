# One object of each kind that kubectl describes in its own way, with most of the fields that it shows.
apiVersion: v1
kind: Namespace
metadata:
  {
    name: kinds,
    labels: { team: web },
    annotations:
      {
        note: "first\nsecond",
        long: "aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa",
      },
  }
---
apiVersion: v1
kind: ResourceQuota
metadata: { name: all, namespace: kinds }
spec: { hard: { pods: "40", requests.cpu: "20", limits.memory: 40Gi, services: "10" } }
---
apiVersion: v1
kind: ResourceQuota
metadata: { name: best, namespace: kinds }
spec: { hard: { pods: "10" }, scopes: [BestEffort] }
---
apiVersion: v1
kind: LimitRange
metadata: { name: defaults, namespace: kinds }
spec:
  limits:
    - {
        type: Container,
        default: { memory: 128Mi, cpu: 500m },
        defaultRequest: { memory: 64Mi, cpu: 50m },
        maxLimitRequestRatio: { cpu: "10" },
      }
---
apiVersion: v1
kind: ConfigMap
metadata: { name: settings, namespace: kinds }
data: { "app.conf": "a = 1\nb = 2\n" }
binaryData: { logo: aGVsbG8= }
---
apiVersion: v1
kind: Secret
metadata: { name: keys, namespace: kinds, labels: { a: b, c: d } }
stringData: { password: hunter22 }
---
apiVersion: v1
kind: ServiceAccount
metadata: { name: web, namespace: kinds }
imagePullSecrets: [{ name: registry }]
secrets: [{ name: keys }]
---
apiVersion: scheduling.k8s.io/v1
kind: PriorityClass
metadata: { name: important }
value: 1000
description: for the shop
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: web, namespace: kinds, labels: { app: web } }
spec:
  replicas: 4
  selector: { matchLabels: { app: web } }
  template:
    metadata: { labels: { app: web, tier: front }, annotations: { prometheus.io/scrape: "true" } }
    spec:
      serviceAccountName: web
      priorityClassName: important
      securityContext: { seccompProfile: { type: RuntimeDefault } }
      topologySpreadConstraints:
        - {
            topologyKey: kubernetes.io/hostname,
            maxSkew: 1,
            whenUnsatisfiable: ScheduleAnyway,
            labelSelector: { matchLabels: { app: web } },
          }
      initContainers:
        - { name: prepare, image: busybox:1.36, command: [sh, -c, "echo ready\necho go"] }
      containers:
        - name: web
          image: nginx:1.27
          ports: [{ containerPort: 80, name: http }, { containerPort: 443 }]
          resources: { requests: { cpu: 100m, memory: 64Mi }, limits: { memory: 128Mi } }
          livenessProbe: { httpGet: { path: /, port: 80 }, periodSeconds: 20 }
          readinessProbe: { tcpSocket: { port: 80 } }
          startupProbe: { exec: { command: ["true"] }, failureThreshold: 30 }
          envFrom: [{ configMapRef: { name: settings, optional: true }, prefix: S_ }, { secretRef: { name: keys } }]
          env:
            - { name: MODE, value: production }
            - { name: LINES, value: "one\ntwo" }
            - { name: POD, valueFrom: { fieldRef: { fieldPath: metadata.name } } }
            - { name: NODE, valueFrom: { fieldRef: { fieldPath: spec.nodeName } } }
            - { name: APP, valueFrom: { fieldRef: { fieldPath: "metadata.labels['app']" } } }
            - { name: PODUID, valueFrom: { fieldRef: { fieldPath: metadata.uid } } }
            - { name: MEM, valueFrom: { resourceFieldRef: { resource: limits.memory, divisor: 1Mi } } }
            - { name: CPU, valueFrom: { resourceFieldRef: { resource: requests.cpu } } }
            - { name: PASSWORD, valueFrom: { secretKeyRef: { name: keys, key: password } } }
            - { name: CONF, valueFrom: { configMapKeyRef: { name: settings, key: app.conf, optional: true } } }
          volumeMounts:
            - { name: conf, mountPath: /etc/conf, readOnly: true }
            - { name: tmp, mountPath: /tmp, subPath: a }
      tolerations:
        [{ operator: Exists, effect: NoSchedule }, { key: gpu, value: "yes", effect: NoExecute, tolerationSeconds: 30 }]
      nodeSelector: { kubernetes.io/os: linux }
      volumes:
        - { name: conf, configMap: { name: settings } }
        - { name: keys, secret: { secretName: keys, optional: true } }
        - { name: tmp, emptyDir: { sizeLimit: 1Gi } }
        - { name: host, hostPath: { path: /var/log, type: DirectoryOrCreate } }
        - { name: info, downwardAPI: { items: [{ path: labels, fieldRef: { fieldPath: metadata.labels } }] } }
---
apiVersion: v1
kind: Service
metadata: { name: web, namespace: kinds }
spec:
  {
    selector: { app: web },
    type: NodePort,
    ports: [{ name: http, port: 80 }, { name: https, port: 443, targetPort: 443 }],
  }
---
apiVersion: v1
kind: Service
metadata: { name: db, namespace: kinds }
spec: { clusterIP: None, selector: { app: db }, ports: [{ port: 5432 }] }
---
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: db, namespace: kinds }
spec:
  serviceName: db
  replicas: 2
  selector: { matchLabels: { app: db } }
  template:
    metadata: { labels: { app: db } }
    spec:
      containers:
        - {
            name: db,
            image: "postgres:17",
            env: [{ name: POSTGRES_PASSWORD, value: secret }],
            resources: { requests: { cpu: 200m } },
            volumeMounts: [{ name: data, mountPath: /data }],
          }
  volumeClaimTemplates:
    - {
        metadata: { name: data, labels: { app: db } },
        spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Gi } } },
      }
---
apiVersion: apps/v1
kind: DaemonSet
metadata: { name: agent, namespace: kinds }
spec:
  selector: { matchLabels: { app: agent } }
  template:
    {
      metadata: { labels: { app: agent } },
      spec: { containers: [{ name: agent, image: "busybox:1.36", args: [sleep, "1000000"] }] },
    }
---
apiVersion: batch/v1
kind: Job
metadata: { name: report, namespace: kinds }
spec:
  {
    completions: 2,
    parallelism: 2,
    completionMode: Indexed,
    template:
      { spec: { restartPolicy: Never, containers: [{ name: report, image: "busybox:1.36", command: [echo, done] }] } },
  }
---
apiVersion: batch/v1
kind: Job
metadata: { name: broken, namespace: kinds }
spec:
  {
    backoffLimit: 1,
    template:
      {
        spec:
          {
            restartPolicy: OnFailure,
            containers: [{ name: broken, image: "busybox:1.36", command: [sh, -c, "exit 3"] }],
          },
      },
  }
---
apiVersion: batch/v1
kind: CronJob
metadata: { name: nightly, namespace: kinds }
spec:
  {
    schedule: "0 3 * * *",
    jobTemplate:
      { spec: { template: { spec: { restartPolicy: Never, containers: [{ name: c, image: "busybox:1.36" }] } } } },
  }
---
apiVersion: v1
kind: ReplicationController
metadata: { name: old, namespace: kinds }
spec:
  {
    replicas: 1,
    selector: { app: old },
    template: { metadata: { labels: { app: old } }, spec: { containers: [{ name: c, image: "nginx:1.27" }] } },
  }
---
apiVersion: v1
kind: Pod
metadata: { name: huge, namespace: kinds }
spec:
  containers:
    [
      {
        name: c,
        image: "nginx:1.27",
        resources: { requests: { cpu: "18", memory: 20Gi }, limits: { cpu: "20", memory: 20Gi } },
      },
    ]
---
apiVersion: v1
kind: Pod
metadata: { name: missing, namespace: kinds }
spec:
  {
    containers: [{ name: c, image: "no-such-registry.example/x:1" }],
    volumes:
      [
        {
          name: e,
          ephemeral:
            {
              volumeClaimTemplate:
                {
                  metadata: { labels: { x: "y" } },
                  spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Gi } } },
                },
            },
        },
        { name: p, persistentVolumeClaim: { claimName: files } },
      ],
  }
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: { name: files, namespace: kinds }
spec: { accessModes: [ReadWriteOnce, ReadOnlyMany], resources: { requests: { storage: 2Gi } } }
---
apiVersion: v1
kind: PersistentVolume
metadata: { name: disk }
spec:
  capacity: { storage: 5Gi }
  accessModes: [ReadWriteOnce]
  storageClassName: slow
  local: { path: /mnt/a }
  nodeAffinity:
    {
      required:
        {
          nodeSelectorTerms:
            [
              {
                matchExpressions:
                  [
                    { key: kubernetes.io/hostname, operator: In, values: [node-1, node-2] },
                    { key: x, operator: Exists },
                  ],
              },
            ],
        },
    }
---
apiVersion: v1
kind: PersistentVolume
metadata: { name: san }
spec:
  {
    capacity: { storage: 5Gi },
    accessModes: [ReadWriteOnce],
    iscsi:
      {
        targetPortal: "10.0.0.1:3260",
        iqn: "iqn.2001-04.com.example:storage",
        lun: 1,
        secretRef: { name: chap, namespace: kinds },
      },
  }
---
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata: { name: slow, annotations: { a: b } }
provisioner: example.com/slow
parameters: { type: hdd }
mountOptions: [ro]
allowVolumeExpansion: true
allowedTopologies: [{ matchLabelExpressions: [{ key: zone, values: [a, b] }] }]
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: { name: web, namespace: kinds }
spec:
  scaleTargetRef: { apiVersion: apps/v1, kind: Deployment, name: web }
  minReplicas: 2
  maxReplicas: 6
  metrics:
    - { type: Resource, resource: { name: cpu, target: { type: Utilization, averageUtilization: 80 } } }
    - { type: Resource, resource: { name: memory, target: { type: AverageValue, averageValue: 100Mi } } }
    - { type: Pods, pods: { metric: { name: hits }, target: { type: AverageValue, averageValue: "10" } } }
    - {
        type: Object,
        object:
          {
            metric: { name: rate },
            describedObject: { kind: Service, name: web },
            target: { type: Value, value: "5" },
          },
      }
  behavior: { scaleDown: { stabilizationWindowSeconds: 100, policies: [{ type: Pods, value: 1, periodSeconds: 60 }] } }
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: { name: web, namespace: kinds }
spec: { minAvailable: 3, selector: { matchLabels: { app: web } } }
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: { name: web, namespace: kinds }
spec:
  podSelector: { matchLabels: { app: web } }
  policyTypes: [Ingress, Egress]
  ingress:
    - {
        ports: [{ port: 80 }, { port: 8000, endPort: 9000, protocol: TCP }],
        from:
          [
            { podSelector: { matchLabels: { a: b } }, namespaceSelector: {} },
            { ipBlock: { cidr: 10.0.0.0/8, except: [10.1.0.0/16] } },
          ],
      }
    - {}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: { name: closed, namespace: kinds }
spec: { podSelector: {}, policyTypes: [Ingress] }
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: { name: web, namespace: kinds, annotations: { x: "y" } }
spec:
  ingressClassName: nginx
  tls: [{ hosts: [shop.example], secretName: keys }]
  defaultBackend: { service: { name: db, port: { number: 5432 } } }
  rules:
    [
      {
        host: shop.example,
        http:
          {
            paths:
              [
                { path: /, pathType: Prefix, backend: { service: { name: web, port: { name: http } } } },
                { path: /x, pathType: Exact, backend: { service: { name: nothing, port: { number: 1 } } } },
              ],
          },
      },
    ]
---
apiVersion: networking.k8s.io/v1
kind: IngressClass
metadata: { name: nginx }
spec: { controller: example.com/nginx, parameters: { kind: Conf, name: c, apiGroup: x.example } }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: { name: reader, namespace: kinds }
rules:
  [
    { apiGroups: ["", apps], resources: [pods, pods/log, deployments], verbs: [get, list] },
    { apiGroups: [""], resources: [pods], resourceNames: [a, b], verbs: [delete] },
  ]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: { name: reader, namespace: kinds }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: reader }
subjects:
  [
    { kind: ServiceAccount, name: web, namespace: kinds },
    { kind: User, name: ann, apiGroup: rbac.authorization.k8s.io },
  ]
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: { name: tables.example.com }
spec:
  group: example.com
  names: { kind: Table, plural: tables, singular: table }
  scope: Namespaced
  versions:
    - name: v1
      served: true
      storage: true
      schema:
        {
          openAPIV3Schema:
            {
              type: object,
              description: A table.,
              required: [spec],
              properties:
                {
                  spec:
                    {
                      type: object,
                      required: [legs],
                      description: What it is.,
                      properties:
                        {
                          legs: { type: integer, description: How many. },
                          sizeMB: { type: number },
                          shape: { type: string, enum: [round, square] },
                          plates: { type: array, items: { type: object, properties: { URL: { type: string } } } },
                        },
                    },
                },
            },
        }
---
apiVersion: certificates.k8s.io/v1
kind: CertificateSigningRequest
metadata: { name: ann }
spec:
  {
    request: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURSBSRVFVRVNULS0tLS0KTUlJQ3NEQ0NBWmdDQVFBd09ERUxNQWtHQTFVRUJoTUNSRVV4RFRBTEJnTlZCQW9NQkhOb2IzQXhEREFLQmdOVgpCQW9NQTNkbFlqRU1NQW9HQTFVRUF3d0RZVzV1TUlJQklqQU5CZ2txaGtpRzl3MEJBUUVGQUFPQ0FROEFNSUlCCkNnS0NBUUVBeVJHaC9xUTlWY1k3V2pMcDFDdEN5RWVaaWZMVUxrY0owejhOaFlubnpieWVvR2RhdE1QQ0J1cWsKMlN6RGx1MFVqT0tKT3dPN1MrbWYySHFuKzBoRitvdGdJNlp2Q3VvWElkVDY0c0RSYS9GcmcyVkJYVUdJeWRwMQo4RmM0dU42SlhqbmxTSzlCSG1KZVQvbFcwdVJRYUVWa01lWlhqVjB3ZmYyVDh3Nys3YUs2MDZSK3owN09obWpMCkZuRHFjU3RGRTduL1hDSU5Ea3I4T2l0eU1hZ040c1ZPT1hTOXR2TlNFb0ZlajFhUUowRk15dXFwNjMyWmxWTUIKaHk3Z01mekZDWUxNU2tIaTc0c3BiclMwSmgySWxtUkFCRm5GNmRNZ1JMRlZHdkxWenpmL3dlSDBqa2EwVlM2aApGeUlWZEVvaDRqWEJQVm4vK2ZycUp3WEJHbUFFOHdJREFRQUJvRE13TVFZSktvWklodmNOQVFrT01TUXdJakFnCkJnTlZIUkVFR1RBWGdnaDNaV0l1YzJodmNJY0VDZ0FBQVlFRllVQmlMbU13RFFZSktvWklodmNOQVFFTEJRQUQKZ2dFQkFHTlFRcjM0Qlhkd1VJYkxBeXdzR3pRa0VPNUZCNkNkbWJ5SzE2TEdGMEM5dk1SQkVlbm0zUGZCTmRxWQowL3M3U2p2Y0RaaHRaYXdyQ0hnWkJuMSs1M1JqSGhaVENyVG1RdHpDUkYzS0h5NVF6a1NJSWt4Vml4SDYxM3NjCmVuenlvaUR1U3lWRmZqOVcyTzF5TngwZnBVSkMrUlFSL044b0VwQU8yMHB1SWI3VGpXQkw4RTJiZ1lvSW5qbUsKaVF4d3d1Q04zekdsZ3lCaDJSWTg5U2wwUkoyQ21xV2ZNZ2RQK3NDSnFaL0IvOGVYWTRuTEt6OVdrVUpybytNZApRKytudFVid3EyNWlURldKNFpqdGt3Sjd0V2xCUUdXbStObE9SZzZWRDZPeEUzelpZZURsWnJYLytoTEgzQjRICmxNQVlNWmRHV0Jhdjlvdi9OS28wRDJ2WC9PUT0KLS0tLS1FTkQgQ0VSVElGSUNBVEUgUkVRVUVTVC0tLS0tCg==,
    signerName: kubernetes.io/kube-apiserver-client,
    expirationSeconds: 86400,
    usages: [client auth],
  }
