/** Writes the story and the manifests that test a server, or an embedded store, through an adapter. */

import { readFileSync, statSync } from 'node:fs';
import { basename, relative, resolve } from 'node:path';
import { adapterPort } from '../../protocol/client-history.ts';
import { InputError } from '../../protocol/text/input-error.ts';
import { specifiersIn } from '../../runtimes/node/image/imports.ts';
import { parseWholeNumber, UsageError } from '../shared/arguments.ts';
import { dateLines, storyFile } from './first-files.ts';

/** The options as they were typed. Paths are relative to the working folder. */
export interface AdapterOptions {
  readonly adapter: string;
  readonly server?: string | undefined;
  readonly replicas?: string | undefined;
  readonly port?: string | undefined;
  readonly 'peer-port'?: string | undefined;
  readonly 'first-id'?: string | undefined;
}

/** The replicas of a server. */
interface Replicas {
  /** The numbers in the names of their pods. */
  readonly ids: readonly number[];
  readonly port: number;
  readonly peerPort: number;
}

const replicasMax = 15;

/** Returns the files by their paths in the folder. Without a server, the adapter embeds the store. @throws UsageError, InputError */
export function filesForAdapter(options: AdapterOptions, folder: string): Record<string, string> {
  const adapter = programAt(options.adapter, folder);
  const name = JSON.stringify(`${basename(resolve(folder))} keeps what it has acknowledged`);
  if (options.server === undefined) {
    const needsServer = (['replicas', 'port', 'peer-port', 'first-id'] as const).find(
      (option) => options[option] !== undefined,
    );
    if (needsServer !== undefined || adapter.startsWith('program:')) {
      const what = needsServer === undefined ? 'an adapter made with defineAdapter' : `--${needsServer}`;
      throw new UsageError(`${what} needs a server`, 'add --server PATH, with its main package or its module');
    }
    const images = embeddedImages(adapter);
    const store = { ids: [0], port: adapterPort, peerPort: adapterPort };
    return { [storyFile]: storyOf(name, 1, images), 'manifests.yaml': manifestsOf(store, true) };
  }
  const replicas = parseReplicas(options);
  const images = serverImages(programAt(options.server, folder), adapter, replicas);
  return { [storyFile]: storyOf(name, replicas.ids.length, images), 'manifests.yaml': manifestsOf(replicas, false) };
}

function parseReplicas(options: AdapterOptions): Replicas {
  const length = parseUpTo('replicas', options.replicas, replicasMax) ?? 1;
  const firstId = parseUpTo('first-id', options['first-id'], 1_000_000, 0) ?? 0;
  const port = parseUpTo('port', options.port, 65_535) ?? 8080;
  const peerPort = parseUpTo('peer-port', options['peer-port'], 65_535) ?? port;
  return { ids: Array.from({ length }, (_, i) => firstId + i), port, peerPort };
}

/** Parses a whole number in a range. @throws UsageError */
export function parseUpTo(name: string, text: string | undefined, max: number, min = 1): number | undefined {
  const value = parseWholeNumber(name, text, min);
  if (value === undefined || value <= max) return value;
  throw new UsageError(`--${name} ${text} is too large`, `write at most ${max}`);
}

/** Returns the field of a workload that runs a folder with Go, a module for `troupe/actors`, or a Node.js script. */
function programAt(path: string, folder: string): string {
  const [file = ''] = path.split('#');
  const stats = statSync(file, { throwIfNoEntry: false });
  if (stats === undefined) {
    const fix = 'name a folder with Go files, or a script (docs/reference/adapters.md)';
    throw new InputError([{ file: path, what: 'there is no such folder or file', fix }]);
  }
  const isGo = stats.isDirectory() || path.endsWith('.wasm');
  const isModule = () => file !== path || specifiersIn(readFileSync(file, 'utf8')).includes('troupe/actors');
  const field = isGo ? 'go' : isModule() ? 'program' : 'node';
  const fromStory = relative(folder, path) || '.';
  return `${field}: ${/^[\w./][\w./-]*$/.test(fromStory) ? fromStory.replace(/^(?!\.)/, './') : JSON.stringify(fromStory)}`;
}

const promise = `
          # It must keep serving while a minority of its members is down or cut off. Write "nothing" if it has no failover.
          tolerates: minority`;

function serverImages(server: string, adapter: string, { ids, port }: Replicas): string {
  const servers = ids.map((id) => `"db-${id}.db:${port}"`);
  return `    - image: example.com/db
      workload: { ${server} }
    - image: example.com/clients
      workload:
        ${adapter}
        clients:
          servers: [${servers.join(', ')}]${ids.length < 3 ? '' : promise}`;
}

function embeddedImages(adapter: string): string {
  return `    - image: example.com/db
      workload: { ${adapter} }
    - image: example.com/clients
      workload:
        clients:
          adapter: db-0.db
          # Many storage engines show a write to readers before its sync has ended. Remove this if yours must not.
          dirtyReads: true`;
}

function storyOf(name: string, replicas: number, images: string): string {
  return `name: ${name}

${dateLines()}

cluster:
  nodes: ${replicas + 1}
  images:
${images}

manifests: manifests.yaml

# The run checks the clients' history, and that they are served in the end. troupe lab explore adds the faults.
end: 40s
expect:
  - ready: statefulset/db
`;
}

const embeddedArgs = `# The adapter opens its store here.
          args: [/data]`;
const serverArgs = `# The server's arguments. They can use the variables below, as in ["--id=$(ID)", "--peers=$(PEERS)"].
          args: []`;

/** Returns the variables by which a replica knows itself and its peers. */
function variablesOf({ ids, peerPort }: Replicas): string {
  const name = '{ name: POD_NAME, valueFrom: { fieldRef: { fieldPath: metadata.name } } }';
  if (ids.length === 1) return `env: [${name}]`;
  return `env:
            - ${name}
            - { name: ID, valueFrom: { fieldRef: { fieldPath: "metadata.labels['apps.kubernetes.io/pod-index']" } } }
            - { name: ADDRESS, value: "$(POD_NAME).db:${peerPort}" }
            - { name: PEERS, value: "${ids.map((id) => `db-${id}.db:${peerPort}`).join(',')}" }`;
}

function manifestsOf(replicas: Replicas, isEmbedded: boolean): string {
  const { ids, port } = replicas;
  const probe = isEmbedded ? `httpGet: { path: /, port: ${port} }` : `tcpSocket: { port: ${port} }`;
  return `apiVersion: v1
kind: Service
metadata: { name: db }
spec: { clusterIP: None, publishNotReadyAddresses: true, selector: { app: db } }
---
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: db }
spec:
  replicas: ${ids.length}${ids[0] === 0 ? '' : `\n  ordinals: { start: ${ids[0]} }`}
  serviceName: db
  podManagementPolicy: Parallel
  selector: { matchLabels: { app: db } }
  template:
    metadata: { labels: { app: db } }
    spec:
      # Each replica has a node to itself, so that a power cut spares the clients.
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - { topologyKey: kubernetes.io/hostname, labelSelector: {} }
      containers:
        - name: db
          image: example.com/db
          ${isEmbedded ? embeddedArgs : serverArgs}
          ${variablesOf(replicas)}
          ports: [{ containerPort: ${port} }]
          readinessProbe: { ${probe}, periodSeconds: 2 }
          volumeMounts: [{ name: data, mountPath: /data }]
  volumeClaimTemplates:
    - metadata: { name: data }
      spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Gi } } }
---
apiVersion: v1
kind: Pod
metadata: { name: clients }
spec:
  restartPolicy: Never
  containers: [{ name: clients, image: example.com/clients }]
`;
}
