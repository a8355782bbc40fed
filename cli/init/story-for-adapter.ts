/** Writes the story and the manifests that test a server, or an embedded store, through an adapter. */

import { statSync } from 'node:fs';
import { basename, relative, resolve } from 'node:path';
import { adapterPort } from '../../protocol/client-history.ts';
import { InputError } from '../../protocol/text/input-error.ts';
import { parseWholeNumber, UsageError } from '../shared/arguments.ts';
import { storyFile } from './first-files.ts';

/** The options as they were typed. Paths are relative to the working folder. */
export interface AdapterOptions {
  readonly adapter: string;
  readonly server?: string | undefined;
  readonly replicas?: string | undefined;
  readonly port?: string | undefined;
}

const replicasMax = 15;

/** Returns the files by their paths in the folder. Without a server, the adapter embeds the store. @throws UsageError, InputError */
export function filesForAdapter(options: AdapterOptions, folder: string): Record<string, string> {
  const adapter = programAt(options.adapter, folder);
  const name = JSON.stringify(`${basename(resolve(folder))} keeps what it has acknowledged`);
  if (options.server === undefined) {
    const needsServer = (['replicas', 'port'] as const).find((option) => options[option] !== undefined);
    if (needsServer !== undefined || !adapter.startsWith('go:')) {
      const what = needsServer === undefined ? 'an adapter in TypeScript' : `--${needsServer}`;
      throw new UsageError(`${what} needs a server`, 'add --server PATH, with its main package or its module');
    }
    const images = embeddedImages(adapter);
    return { [storyFile]: storyOf(name, 1, images), 'manifests.yaml': manifestsOf(1, adapterPort, true) };
  }
  const replicas = parseUpTo('replicas', options.replicas, replicasMax) ?? 1;
  const port = parseUpTo('port', options.port, 65_535) ?? 8080;
  const images = serverImages(programAt(options.server, folder), adapter, replicas, port);
  return { [storyFile]: storyOf(name, replicas, images), 'manifests.yaml': manifestsOf(replicas, port, false) };
}

function parseUpTo(name: string, text: string | undefined, max: number): number | undefined {
  const value = parseWholeNumber(name, text, 1);
  if (value === undefined || value <= max) return value;
  throw new UsageError(`--${name} ${text} is too large`, `write at most ${max}`);
}

/** Returns the field of a workload that runs a folder with Go, or a module. */
function programAt(path: string, folder: string): string {
  const stats = statSync(path.split('#')[0] ?? '', { throwIfNoEntry: false });
  if (stats === undefined) {
    const fix = 'name a folder with Go files, or a module in TypeScript (docs/guides/servers.md)';
    throw new InputError([{ file: path, what: 'there is no such folder or file', fix }]);
  }
  const field = stats.isDirectory() || path.endsWith('.wasm') ? 'go' : 'program';
  const fromStory = relative(folder, path) || '.';
  return `${field}: ${/^[\w./][\w./-]*$/.test(fromStory) ? fromStory.replace(/^(?!\.)/, './') : JSON.stringify(fromStory)}`;
}

const promise = `
          # It must keep serving while a minority of its members is down or cut off. Write "nothing" if it has no failover.
          tolerates: minority`;

function serverImages(server: string, adapter: string, replicas: number, port: number): string {
  const servers = Array.from({ length: replicas }, (_, i) => `"db-${i}.db:${port}"`);
  return `    - image: example.com/db
      workload: { ${server} }
    - image: example.com/clients
      workload:
        ${adapter}
        clients:
          servers: [${servers.join(', ')}]${replicas < 3 ? '' : promise}`;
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

const embeddedArgs = `# The adapter's Open gets this.
          args: [/data]`;
const serverArgs = `# The server's arguments. Its host name is db-0, db-1 and so on, and its peers are db-0.db, db-1.db.
          args: []`;

function manifestsOf(replicas: number, port: number, isEmbedded: boolean): string {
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
  replicas: ${replicas}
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
          env: [{ name: POD_NAME, valueFrom: { fieldRef: { fieldPath: metadata.name } } }]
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
