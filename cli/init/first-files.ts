/** The files that `troupe init` writes: a first story that explains the format, and its manifests. */

const story = `# A story describes a cluster, what happens to it, and what must be true then.
# "troupe run" runs it in virtual time, so eight minutes take a moment.

name: a node dies
about: Three pods serve clients. When a node dies, its pods start again on the other nodes.

# The cluster: three nodes with 4 CPUs and 8 GiB of memory each.
cluster:
  nodes: 3

# Files or folders with manifests, relative to this file. They are applied when the nodes are ready.
manifests: manifests

# Requests from outside. They begin when everything that was applied is ready.
traffic:
  - { name: clients, to: "http://web/", rate: 10/s }

# The steps, in order. A step has a time (at, after or when), one action, and a text (say).
story:
  - when: { ready: all }
    show: pods
  - after: 30s
    say: The node with the most web pods loses its power.
    # "as" gives the chosen node a name for later steps.
    crash: { node: { most: app=web, as: lost } }
  - when: { nodes: { status: NotReady } }
    within: 1m
    say: The control plane has noticed it.
  - when: { ready: all }
    within: 10m
    say: All pods are ready again.
    show: pods
  - after: 1m
    restart: { node: lost }

# What must be true at the end. "within" is how long it may take.
expect:
  - nodes: { status: Ready, count: 3 }
    within: 1m
  - pods: { matching: app=web, ready: true, count: 3 }
  - traffic: { during: before, success: ">= 100%" }
    say: all clients were served before the fault
  - traffic: { during: after, success: ">= 99%" }
    say: clients are served again after it

# A run lists what it did not simulate. These assumptions are fine for this story.
assume: [catalogue-images]

# Things to try:
#   troupe run story.yaml --seed 7                  another run: other nodes, other timing
#   troupe run story.yaml --set cluster.nodes=10    a larger cluster
#   troupe lab run story.yaml                       a hundred seeds: is it always true?
# docs/reference/stories.md in Troupe explains all fields, actions and conditions.
`;

const manifests = `# These are ordinary Kubernetes manifests. "kubectl apply" takes them too.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: web
spec:
  replicas: 3
  selector:
    matchLabels: { app: web }
  template:
    metadata:
      labels: { app: web }
    spec:
      containers:
        - name: web
          # Troupe runs a simulated program for each image. It serves the ports that the pod declares.
          image: nginx
          ports:
            - containerPort: 80
          readinessProbe:
            httpGet: { path: /, port: 80 }
          resources:
            requests: { cpu: 100m, memory: 64Mi }
---
apiVersion: v1
kind: Service
metadata:
  name: web
spec:
  selector: { app: web }
  ports:
    - port: 80
`;

/** The name of the story. */
export const storyFile = 'story.yaml';

/** Returns the `date` of a story for a user's own program: the next full minute, or `SOURCE_DATE_EPOCH` as in reproducible builds. */
export function storyDate(): string {
  const nowMs = Number(process.env.SOURCE_DATE_EPOCH) * 1000 || Date.now();
  return new Date(Math.ceil(nowMs / 60_000) * 60_000).toISOString().replace('.000', '');
}

/** Returns the lines of a story with that date. */
export function dateLines(): string {
  return `# The cluster's clocks start here. Certificates and tokens must be valid at that time.
date: ${storyDate()}
# What the run may assume. With date, it may use the clock of a live cluster.
assume: [date]`;
}

/** The path of its manifests. */
export const sampleFile = 'manifests/web.yaml';

/** The texts by path. */
export const firstFiles: Readonly<Record<string, string>> = {
  [storyFile]: story,
  [sampleFile]: manifests,
};
