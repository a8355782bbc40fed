/** Stories in which a real server is killed, and then loses its power, while a client uses it. */

import { type TestImageName, testImage } from './images/test-images.ts';

export interface TestServer {
  readonly image: TestImageName;
  readonly port: number;
  readonly replicas?: number;
  readonly args?: readonly string[];
  readonly env?: Readonly<Record<string, string>>;
  /** Where its volume is mounted. */
  readonly data?: string;
}

export const kill = { crash: { pod: 'server-0', container: 'server' } };
export const powerCut = { crash: { node: { most: 'app=server' } }, for: '5s' };

function containerOf({ image, env = {} }: TestServer, name: string) {
  return { name, image, env: Object.entries(env).map(([name, value]) => ({ name, value })) };
}

/** Returns a story with the StatefulSet `server`. Each of its pods has a node, and one more node is for clients. */
export function serverStory(server: TestServer, fields: object, ...manifests: object[]): object {
  const { image, port, replicas = 1, args, data = '/data' } = server;
  const labels = { app: 'server' };
  const container = {
    ...containerOf(server, 'server'),
    args,
    readinessProbe: port === 0 ? undefined : { tcpSocket: { port }, periodSeconds: 1 },
    volumeMounts: [{ name: 'data', mountPath: data }],
  };
  const claim = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } };
  const set = {
    replicas,
    serviceName: 'server',
    podManagementPolicy: 'Parallel',
    selector: { matchLabels: labels },
    template: { metadata: { labels }, spec: { affinity: apartFrom(labels), containers: [container] } },
    volumeClaimTemplates: [{ metadata: { name: 'data' }, spec: claim }],
  };
  const service = { clusterIP: 'None', selector: labels, ports: port === 0 ? [] : [{ port }] };
  return {
    name: image,
    cluster: { nodes: replicas + 1, images: [{ image, workload: { linux: testImage(image) } }] },
    manifests: [
      { apiVersion: 'v1', kind: 'Service', metadata: { name: 'server' }, spec: service },
      { apiVersion: 'apps/v1', kind: 'StatefulSet', metadata: { name: 'server' }, spec: set },
      ...manifests,
    ],
    ...fields,
  };
}

function apartFrom(matchLabels: object): object {
  const term = { labelSelector: { matchLabels }, topologyKey: 'kubernetes.io/hostname' };
  return { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [term] } };
}

/** Returns a story in which a client adds entries, and each fault comes after three more. None may be lost. */
export function storeStory(server: TestServer, faults: readonly object[]): object {
  const containers = [{ ...containerOf(server, 'client'), command: ['keep-adding', 'server'] }];
  const spec = { affinity: apartFrom({ app: 'server' }), containers };
  const stored = (round: number) => ({
    when: { log: { line: 'entries now', count: `>= ${3 * round}` } },
    within: '3m',
  });
  const story = [...faults, { say: 'The server has recovered.' }].map((step, i) => ({ ...stored(i + 1), ...step }));
  const fields = { story, expect: [{ ready: 'all', within: '1m' }, { log: { line: 'LOST', count: 0 } }] };
  return serverStory(server, fields, { apiVersion: 'v1', kind: 'Pod', metadata: { name: 'client' }, spec });
}
