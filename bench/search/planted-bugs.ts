/** Thirteen bugs of published kinds in small programs, and their stories. No story names a fault. */

import { join } from 'node:path';
import { packageFolder } from '../../story/shipped-experiments.ts';

/** A bug. Its program is the file of its name in `programs/`, and has a client that exits when an answer is wrong. */
export interface PlantedBug {
  readonly name: string;
  readonly language: 'TypeScript' | 'Go';
  /** The fewest faults that show it. */
  readonly faults: number;
  /** The replicas of its StatefulSets. */
  readonly servers: Readonly<Record<string, number>>;
}

export const plantedBugs: readonly PlantedBug[] = [
  { name: 'stale-leader', language: 'TypeScript', faults: 1, servers: { worker: 2 } },
  { name: 'double-charge', language: 'TypeScript', faults: 1, servers: { shop: 1, payments: 1 } },
  { name: 'missing-fsync', language: 'TypeScript', faults: 1, servers: { store: 1 } },
  { name: 'interrupted-recovery', language: 'TypeScript', faults: 2, servers: { store: 1 } },
  { name: 'forgotten-commit', language: 'TypeScript', faults: 2, servers: { coordinator: 1, participant: 1 } },
  { name: 'mixed-snapshot', language: 'TypeScript', faults: 3, servers: { leader: 1, follower: 1 } },
  { name: 'forgotten-vote', language: 'TypeScript', faults: 2, servers: { member: 3 } },
  { name: 'torn-transfer', language: 'Go', faults: 1, servers: { bank: 1 } },
  { name: 'stale-cache', language: 'Go', faults: 1, servers: { database: 1, cache: 1 } },
  { name: 'lost-backlog', language: 'Go', faults: 2, servers: { primary: 1, backup: 1 } },
  { name: 'clock-ids', language: 'Go', faults: 1, servers: { ids: 1 } },
  { name: 'read-as-message', language: 'Go', faults: 1, servers: { adder: 1 } },
  { name: 'blocked-leader', language: 'Go', faults: 2, servers: { leader: 1, follower: 2 } },
];

export const programs = join(packageFolder, 'bench', 'search', 'programs');

/** Returns the story of a bug, or of its fixed version. */
export function storyOfBug({ name, language, servers }: PlantedBug, hasBug: boolean): object {
  const apps = [...Object.keys(servers), 'client'];
  const imageOf = (app: string) => `example.com/${language === 'Go' ? 'go' : app}`;
  const images =
    language === 'Go'
      ? [{ image: imageOf(''), workload: { go: join(programs, 'go') } }]
      : apps.map((app) => ({ image: imageOf(app), workload: { program: `${join(programs, name)}.ts#${app}` } }));
  const containerOf = (app: string) => ({
    name: 'main',
    image: imageOf(app),
    args: [`${name}/${app}`],
    ports: [{ containerPort: 8080 }],
    env: [{ name: 'BUG', value: hasBug ? 'yes' : 'no' }],
  });
  const client = {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name: 'client', labels: { app: 'client' } },
    spec: { restartPolicy: 'Never', containers: [containerOf('client')] },
  };
  const sets = Object.entries(servers).map(([app, replicas]) => statefulSetOf(app, replicas, containerOf(app)));
  return {
    name,
    cluster: { nodes: 3, images },
    manifests: [...apps.map(serviceOf), ...sets, client],
    end: '40s',
    always: [{ pods: { matching: 'app=client', status: 'Error', count: 0 }, say: 'the client sees nothing wrong' }],
  };
}

export function serviceOf(app: string): object {
  const spec = { clusterIP: 'None', publishNotReadyAddresses: true, selector: { app }, ports: [{ port: 8080 }] };
  return { apiVersion: 'v1', kind: 'Service', metadata: { name: app }, spec };
}

export function statefulSetOf(app: string, replicas: number, container: object, podFields = {}): object {
  const claim = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } };
  const containers = [{ ...container, volumeMounts: [{ name: 'data', mountPath: '/data' }] }];
  return {
    apiVersion: 'apps/v1',
    kind: 'StatefulSet',
    metadata: { name: app },
    spec: {
      replicas,
      serviceName: app,
      podManagementPolicy: 'Parallel',
      selector: { matchLabels: { app } },
      template: { metadata: { labels: { app } }, spec: { ...podFields, containers } },
      volumeClaimTemplates: [{ metadata: { name: 'data' }, spec: claim }],
    },
  };
}
