/** Small stories that reveal planted bugs: a few objects, and what happens to them. */

/** Returns a step that applies a pod; `more` has further fields of its container. */
export const pod = (name: string, more = '') => `
  - apply:
      apiVersion: v1
      kind: Pod
      metadata: { name: ${name}, labels: { app: ${name} } }
      spec: { containers: [{ name: main, image: "example/web", ports: [{ containerPort: 80 }]${more} }] }`;

/** Returns a step that applies a ReplicationController named web. */
export const controller = (replicas: number) => `
  - apply:
      apiVersion: v1
      kind: ReplicationController
      metadata: { name: web }
      spec:
        replicas: ${replicas}
        selector: { app: web }
        template:
          metadata: { labels: { app: web } }
          spec: { containers: [{ name: main, image: "example/web", ports: [{ containerPort: 80 }] }] }`;

/** A step that applies a Service named web. */
export const service = `
  - apply:
      apiVersion: v1
      kind: Service
      metadata: { name: web }
      spec: { selector: { app: web }, ports: [{ port: 80 }] }`;

/** A step that applies a Deployment named web. */
export const deployment = `
  - apply:
      apiVersion: apps/v1
      kind: Deployment
      metadata: { name: web }
      spec:
        replicas: 2
        selector: { matchLabels: { app: web } }
        template:
          metadata: { labels: { app: web } }
          spec: { containers: [{ name: main, image: "example/web" }] }`;

/** A step that applies a StatefulSet named db, whose programs stop slowly. */
export const database = `
  - apply:
      apiVersion: apps/v1
      kind: StatefulSet
      metadata: { name: db }
      spec:
        selector: { matchLabels: { app: db } }
        serviceName: db
        template:
          metadata: { labels: { app: db }, annotations: { troupe/workload: '{"shutdownMs": 10000}' } }
          spec: { containers: [{ name: main, image: "example/db" }] }`;

/** A step that applies a Job named once. */
export const job = `
  - apply:
      apiVersion: batch/v1
      kind: Job
      metadata: { name: once }
      spec:
        template:
          spec: { restartPolicy: Never, containers: [{ name: main, image: "example/task" }] }`;

/** Returns the text of a story. */
export const story = (steps: string, end: string, cluster = '{ nodes: 2 }') =>
  `name: wrong\ncluster: ${cluster}\nstory:${steps}\nend: ${end}\n`;

/** Returns the text of a story with an expectation that must hold within 10 s. */
export const expecting = (what: string, steps: string, end: string) =>
  `${story(steps, end)}expect:\n  - { ${what}, within: 10s }\n`;
