/** The textbook bugs of the replicated logs in `programs/log/`, and their stories. No story names a fault. */

import { join } from 'node:path';
import { programs, serviceOf, statefulSetOf } from './planted-bugs.ts';

/** The replicas of each program's StatefulSets. */
const serversOf = { raft: { db: 3 }, 'repeated-datagram': { db: 1, store: 1 } };

export interface LogBug {
  /** The value of the variable `BUG`. */
  readonly name: string;
  readonly program: keyof typeof serversOf;
  /** After so many runs a search is given up. */
  readonly runs: number;
}

export const logBugs: readonly LogBug[] = [
  { name: 'stale-read', program: 'raft', runs: 40 },
  { name: 'compares-length', program: 'raft', runs: 40 },
  { name: 'repeated-datagram', program: 'repeated-datagram', runs: 40 },
  { name: 'early-read', program: 'raft', runs: 40 },
  { name: 'skips-log-check', program: 'raft', runs: 40 },
  { name: 'obeys-old-leader', program: 'raft', runs: 40 },
  { name: 'answers-before-sync', program: 'raft', runs: 40 },
  { name: 'one-lock', program: 'raft', runs: 40 },
  { name: 'leads-without-disk', program: 'raft', runs: 40 },
  { name: 'waits-for-slowest', program: 'raft', runs: 40 },
  { name: 'lease-ignores-drift', program: 'raft', runs: 40 },
  { name: 'counts-old-term', program: 'raft', runs: 200 },
  { name: 'forgets-vote', program: 'raft', runs: 200 },
];

/** The same programs without a bug. */
export const fixedLogs: readonly LogBug[] = [
  { name: 'raft-fixed', program: 'raft', runs: 200 },
  { name: 'lease-fixed', program: 'raft', runs: 200 },
  { name: 'datagram-fixed', program: 'repeated-datagram', runs: 200 },
];

/** Each server has a node to itself, so that a power cut spares the clients. */
const apart = { topologyKey: 'kubernetes.io/hostname', labelSelector: {} };
const affinity = { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [apart] } };

export function storyOfLog({ name, program }: Pick<LogBug, 'name' | 'program'>): object {
  const sets = Object.entries(serversOf[program]);
  const servers = Array.from({ length: serversOf[program].db }, (_, i) => `db-${i}.db:8080`);
  const imageOf = (app: string, file: string, fields: object) => ({
    image: `example.com/${app}`,
    workload: { program: `${join(programs, 'log', file)}.ts#${app}`, ...fields },
  });
  const containerOf = (app: string) => ({
    name: app,
    image: `example.com/${app}`,
    env: [{ name: 'BUG', value: name }],
  });
  const clients = { restartPolicy: 'Never', containers: [containerOf('clients')] };
  return {
    name,
    cluster: {
      nodes: sets.reduce((sum, [, replicas]) => sum + replicas, 1),
      images: [
        ...sets.map(([app]) => imageOf(app, program, { ports: [8080] })),
        imageOf('clients', 'adapter', { clients: { servers, valueBytes: 0, intervalMs: 1000, tolerates: 'minority' } }),
      ],
    },
    manifests: [
      ...sets.flatMap(([app, count]) => [serviceOf(app), statefulSetOf(app, count, containerOf(app), { affinity })]),
      { apiVersion: 'v1', kind: 'Pod', metadata: { name: 'clients' }, spec: clients },
    ],
    end: '30s',
    ...(name.startsWith('lease') && { explore: { drift: '50000ppm' } }),
  };
}
