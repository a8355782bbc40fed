/** The files that both kubectls have when they are compared. */

const deployment = (image: string) => `apiVersion: apps/v1
kind: Deployment
metadata: {name: api, labels: {app: api}}
spec:
  replicas: 1
  selector: {matchLabels: {app: api}}
  template:
    metadata: {labels: {app: api}}
    spec: {containers: [{name: api, image: 'api:${image}'}]}
`;

/** Objects that the lines read, in the namespace `shop`. */
const shop = `apiVersion: v1
kind: Namespace
metadata: {name: shop}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: web, namespace: shop, labels: {app: web, tier: front}}
spec:
  replicas: 2
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec:
      containers:
      - {name: web, image: 'nginx:1.27', ports: [{containerPort: 80}], resources: {requests: {cpu: 100m, memory: 64Mi}}}
---
apiVersion: v1
kind: Service
metadata: {name: web, namespace: shop}
spec: {selector: {app: web}, ports: [{port: 80}]}
---
apiVersion: v1
kind: Pod
metadata:
  name: solo
  namespace: shop
  labels: {app: solo}
  annotations:
    flag: "true"
    long: "a text that is so long that it has to be folded after some eighty characters, as the library does it"
spec:
  containers:
  - name: main
    image: busybox
    command: [sleep, '3600']
    env: [{name: A, value: "1"}, {name: B, value: "yes"}, {name: C, value: "a: b"}, {name: D, value: ""}]
---
apiVersion: v1
kind: ConfigMap
metadata: {name: settings, namespace: shop}
data:
  colour: red
  "file.conf": "a = 1\\nb = 2\\n"
  lead: "  two\\nlines\\n"
  script: "#!/bin/sh\\necho hi"
  tabs: "a\\tb"
  trail: "x \\ny"
`;

export const referenceFiles: Readonly<Record<string, string>> = {
  'app.yaml': deployment('1'),
  'app2.yaml': deployment('2'),
  'bad.yaml': 'a: [1\nb: 2\n',
  'empty.yaml': '',
  'indent.yaml': 'kind: Pod\nmetadata:\n   name: a\n  labels: {}\n',
  'invalid.yaml': 'apiVersion: v1\nkind: Pod\nmetadata: {name: Xx}\nspec: {containers: [{name: a}]}\n',
  'no-kind.yaml': 'apiVersion: v1\nmetadata: {name: x}\n',
  'shop.yaml': shop,
  'tab.yaml': 'a:\n\tb: 1\n',
  'unknown-field.yaml':
    'apiVersion: v1\nkind: Pod\nmetadata: {name: x}\nspec: {containers: [{name: a, image: b, colour: red}]}\n',
  'unknown-kind.yaml': 'apiVersion: v1\nkind: Foo\nmetadata: {name: x}\n',
  'vars.env': 'A=1\nB=two\n',
};
