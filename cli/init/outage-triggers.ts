/** What can have started an outage, each with the steps that play it and a fix to try. */

/** What the steps of a trigger are about, as YAML. */
export interface TriggerSubject {
  /** The workload that visitors use: `deployment/web`. */
  readonly workload: string;
  /** The selector of its pods. */
  readonly pods: string;
  /** The path of the manifests, and that of a changed one. */
  readonly manifests: string;
  readonly change: string;
}

/** A trigger. */
export interface OutageTrigger {
  /** What happened, as a title. */
  readonly title: string;
  /** The action that begins the outage. */
  readonly begin: (subject: TriggerSubject) => string;
  /** The action that ends it; without one, the fault of `begin` lasts until then. */
  readonly mend?: (subject: TriggerSubject) => string;
  /** The path and the value of a change that may help. */
  readonly fix: (subject: TriggerSubject) => string;
}

const container = ({ workload }: TriggerSubject) => `${workload}.spec.template.spec.containers.0`;
const moreReplicas = ({ workload }: TriggerSubject) => `${workload}.spec.replicas: 6`;
const applyAgain = ({ manifests }: TriggerSubject) => `apply: ${manifests}`;

/** All triggers, by the names that `--trigger` takes. */
export const outageTriggers = {
  change: {
    title: 'a changed manifest is applied',
    begin: ({ change }) => `apply: ${change}`,
    mend: applyAgain,
    fix: ({ workload }) => `${workload}.spec.minReadySeconds: 60`,
  },
  deletion: {
    title: 'a workload is deleted',
    begin: ({ workload }) => `delete: ${workload}`,
    mend: applyAgain,
    fix: () => 'story.2.at: 6m',
  },
  node: {
    title: 'a node loses power',
    begin: ({ pods }) => `crash: { node: { most: ${pods} } }`,
    fix: moreReplicas,
  },
  zone: { title: 'a zone loses power', begin: () => 'crash: { zone: b }', fix: moreReplicas },
  network: {
    title: 'a node is cut off from the network',
    begin: ({ pods }) => `cut: { node: { most: ${pods} } }`,
    fix: moreReplicas,
  },
  'api-server': {
    title: 'the API servers are down',
    begin: () => 'crash: { component: kube-apiserver, replica: all }',
    fix: moreReplicas,
  },
  dns: { title: 'DNS is down', begin: () => 'crash: { component: dns, replica: all }', fix: moreReplicas },
  registry: {
    title: 'the image registry cannot be reached',
    begin: () => 'registry: unavailable',
    mend: () => 'registry: available',
    fix: (subject) => `${container(subject)}.imagePullPolicy: IfNotPresent`,
  },
  hang: {
    title: 'the programs hang',
    begin: ({ pods }) => `hang: { pod: { matching: ${pods}, pick: all } }`,
    fix: (subject) => `${container(subject)}.livenessProbe: { httpGet: { path: /, port: 80 } }`,
  },
  leak: {
    title: 'the programs leak memory',
    begin: ({ pods }) => `leak: { pod: { matching: ${pods}, pick: all }, rate: 50Mi/s }`,
    fix: (subject) => `${container(subject)}.resources.limits.memory: 1Gi`,
  },
} as const satisfies Record<string, OutageTrigger>;

/** The name of a trigger. */
export type TriggerName = keyof typeof outageTriggers;

/** The names of all triggers. */
export const triggerNames = Object.keys(outageTriggers) as TriggerName[];
