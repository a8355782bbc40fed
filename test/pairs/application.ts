/** The application of the pairs: its objects of each kind, what runs in its pods, and where its manifests come from. */

import { stringify } from 'yaml';

/** Texts by their paths. */
export type FileTexts = Record<string, string>;

/** The parts of an object that are used here. */
export interface WrittenObject {
  readonly metadata: { readonly name: string; readonly namespace?: string };
  readonly [field: string]: unknown;
}

const namespace = 'shop';
const group = 'tea-house.example.com';

/** The kind of the object `tea` that steps change. */
export interface Subject {
  readonly plural: string;
  /** As kubectl takes them. */
  readonly spellings: readonly string[];
  readonly namespace?: string;
  readonly definition?: WrittenObject;
  /** A field of its status that no controller resets, with a value. */
  readonly status: readonly [field: string, value: string | number];
  objectNamed(name: string): WrittenObject;
}

function deployment(name: string, replicas: number, container: object): WrittenObject {
  const labels = { app: name };
  const resources = { requests: { cpu: '100m' } };
  const spec = { terminationGracePeriodSeconds: 1, containers: [{ name: 'app', resources, ...container }] };
  return {
    apiVersion: 'apps/v1',
    kind: 'Deployment',
    metadata: { name, namespace },
    spec: { replicas, selector: { matchLabels: labels }, template: { metadata: { labels }, spec } },
  };
}

function customKind(kind: string, short: string, place: { namespace?: string }): Subject {
  const singular = kind.toLowerCase();
  const plural = `${kind.toLowerCase()}s`;
  const version = {
    name: 'v1',
    served: true,
    storage: true,
    schema: { openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } },
    subresources: { status: {}, scale: { specReplicasPath: '.spec.replicas', statusReplicasPath: '.status.replicas' } },
  };
  const scope = place.namespace === undefined ? 'Cluster' : 'Namespaced';
  return {
    plural,
    ...place,
    spellings: [plural, singular, kind, short, `${plural}.${group}`, `${singular}.${group}`, `${kind}.v1.${group}`],
    definition: {
      apiVersion: 'apiextensions.k8s.io/v1',
      kind: 'CustomResourceDefinition',
      metadata: { name: `${plural}.${group}` },
      spec: { group, scope, names: { kind, plural, singular, shortNames: [short] }, versions: [version] },
    },
    status: ['degrees', 90],
    objectNamed: (name) => ({ apiVersion: `${group}/v1`, kind, metadata: { name, ...place }, spec: { replicas: 0 } }),
  };
}

export const subjects = {
  'built in': {
    plural: 'deployments',
    namespace,
    spellings: ['deployments', 'deploy', 'Deployment', 'deployments.apps', 'deployment.v1.apps'],
    status: ['collisionCount', 7],
    objectNamed: (name) => deployment(name, 0, { image: 'example.com/tea' }),
  },
  'built in, no namespace': {
    plural: 'persistentvolumes',
    spellings: ['persistentvolumes', 'pv', 'PersistentVolume'],
    status: ['reason', 'Brewing'],
    objectNamed: (name) => ({
      apiVersion: 'v1',
      kind: 'PersistentVolume',
      metadata: { name },
      spec: { capacity: { storage: '1Gi' }, accessModes: ['ReadWriteOnce'], hostPath: { path: '/tea' } },
    }),
  },
  custom: customKind('Kettle', 'kt', { namespace }),
  'custom, no namespace': customKind('Samovar', 'sam', {}),
} as const satisfies Record<string, Subject>;

/** What runs. It answers on port 7000, which its pod does not declare: no other program would. */
interface Program {
  readonly workload?: object;
  readonly container?: object;
  readonly files?: FileTexts;
  /** Whether it is an add-on. That creates the Service, and the definition of a custom kind. */
  readonly isAddon?: true;
}

export const programs = {
  image: { workload: { ports: [7000] } },
  script: {
    container: {
      image: 'busybox:1.36',
      command: [
        'sh',
        '-c',
        'while true; do printf "HTTP/1.0 200 OK\\r\\nContent-Length: 0\\r\\n\\r\\n" | nc -l -p 7000; done',
      ],
    },
  },
  TypeScript: {
    workload: { program: 'server.ts', ports: [7000] },
    files: {
      'server.ts': `import { defineProgram } from 'troupe/actors';
export default defineProgram({ initialState: () => ({}), onRequest: (process, request) => process.respond(request) });
`,
    },
  },
  Go: { workload: { go: '../server.wasm' } },
  'add-on': { workload: { ports: [7000] }, isAddon: true },
} as const satisfies Record<string, Program>;

/** Returns an add-on that creates objects, given with their resources. It tries again each second, for a while. */
function addonCreating(objects: readonly (readonly [string, WrittenObject])[], actsOn: object): string {
  return `import { actions, api, defineActor, defineAddon, setup } from 'troupe/actors';
const objects = ${JSON.stringify(objects)};
const trying = { entry: 'create', after: { 1000: { target: 'trying', reenter: true } } };
const states = { starting: { initial: 'trying', states: { trying }, after: { 12000: 'done' } }, done: {} };
const create = (self) => {
  for (const [resource, object] of objects)
    api.create(self, self.state.apiserver, { resource, namespace: object.metadata.namespace }, object);
};
const actor = defineActor({
  kind: 'installer',
  machine: setup({ actions: actions('create') }).createMachine({ initial: 'starting', states }),
  initialState: (input) => input,
  implementations: { actions: { create } },
});
export default defineAddon({ name: 'installer', actor, actsOn: ${JSON.stringify(actsOn)} });
`;
}

/** Returns the cluster, the first objects and the modules of an application. */
export function applicationOf(subject: Subject, { workload, container, files, isAddon }: Program) {
  const image = 'example.com/web';
  const service = {
    apiVersion: 'v1',
    kind: 'Service',
    metadata: { name: 'web', namespace },
    spec: { selector: { app: 'web' }, ports: [{ port: 80, targetPort: 7000 }] },
  };
  const definitions = subject.definition === undefined ? [] : [subject.definition];
  const created = [
    ['services', service] as const,
    ...definitions.map((one) => ['customresourcedefinitions.apiextensions.k8s.io', one] as const),
  ];
  const actsOn = Object.fromEntries(definitions.map(({ metadata }) => [metadata.name, true]));
  return {
    cluster: {
      nodes: 2,
      ...(workload && { images: [{ image, workload }] }),
      ...(isAddon && { addons: ['installer.ts'] }),
    },
    objects: [
      { apiVersion: 'v1', kind: 'Namespace', metadata: { name: namespace } },
      ...(isAddon ? [] : created.map(([, object]) => object)),
      deployment('web', 1, { image, ...container }),
      subject.objectNamed('tea'),
    ],
    files: { ...files, ...(isAddon && { 'installer.ts': addonCreating(created, actsOn) }) },
  };
}

/** Puts objects under a name. Returns what a story writes for them, and the files. */
export type Source = (name: string, objects: readonly WrittenObject[]) => { manifests: unknown; files: FileTexts };

const yamlOf = (objects: readonly object[]) => objects.map((object) => stringify(object)).join('---\n');
const isDefinition = ({ kind }: WrittenObject) => kind === 'CustomResourceDefinition';

/** Returns an object as `kubectl get -o yaml` prints it. */
function dumped(object: WrittenObject, i: number): object {
  const uid = `00000000-0000-4000-8000-00000000000${i}`;
  const origin = { uid, resourceVersion: `90${i}`, generation: 3, creationTimestamp: '2025-05-05T05:05:05Z' };
  return { ...object, metadata: { ...object.metadata, ...origin }, status: {} };
}

export const sources = {
  inline: (_, objects) => ({ manifests: objects, files: {} }),
  file: (name, objects) => ({ manifests: `${name}.yaml`, files: { [`${name}.yaml`]: yamlOf(objects) } }),
  folder: (name, objects) => ({
    manifests: name,
    files: Object.fromEntries(objects.map((object, i) => [`${name}/${i}.yaml`, yamlOf([object])])),
  }),
  Kustomize: (name, objects) => ({
    manifests: name,
    files: { [`${name}/kustomization.yaml`]: 'resources: [all.yaml]\n', [`${name}/all.yaml`]: yamlOf(objects) },
  }),
  // As in many charts, no two renderings are the same.
  chart: (name, objects) => ({
    manifests: name,
    files: {
      [`${name}/Chart.yaml`]: `{ apiVersion: v2, name: ${name}, version: 1.0.0 }\n`,
      ...(objects.some(isDefinition) && { [`${name}/crds/all.yaml`]: yamlOf(objects.filter(isDefinition)) }),
      [`${name}/templates/all.yaml`]: yamlOf(
        objects
          .filter((one) => !isDefinition(one))
          .map((one) => ({ ...one, metadata: { ...one.metadata, annotations: { salt: 's{{ randAlphaNum 8 }}' } } })),
      ),
    },
  }),
  dump: (name, objects) => ({
    manifests: `${name}.json`,
    files: { [`${name}.json`]: JSON.stringify({ apiVersion: 'v1', kind: 'List', items: objects.map(dumped) }) },
  }),
} as const satisfies Record<string, Source>;
