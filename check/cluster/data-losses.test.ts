/** Which data is lost for certain, and which is a question. */

import { expect, test } from 'vitest';
import { findLostData } from './data-losses.ts';
import {
  edited,
  factsOf,
  type Happenings,
  localDisk,
  mounting,
  type Objects,
  poolOf,
  web,
  without,
  zonalDisk,
} from './testing/made-up-runs.ts';

const local = web(['n1'], { disks: [localDisk] });
const folder = { hostPath: { path: '/srv' } };
const timeZone = { hostPath: { path: '/etc/localtime' }, readOnly: true };
const writing = (...words: Parameters<typeof mounting>) => web(['n1'], { pod: mounting(...words) });
const withTmp = (containerPort: number) => {
  const main = {
    name: 'main',
    image: 'app',
    ports: [{ containerPort }],
    volumeMounts: [{ name: 'a', mountPath: '/tmp' }],
  };
  return web(['n1'], { pod: { containers: [main], volumes: [{ name: 'a', emptyDir: {} }] } });
};
const gke = poolOf('gke');
const drain = { drained: ['n1'] };

test.each<[string, string[], Objects, Happenings?]>([
  ['a local volume on a replaced machine', ['finding'], [gke, local]],
  ['a local volume on a reimaged machine', ['finding'], [poolOf('aks'), local]],
  ['a local volume of an unknown provider', ['strategy'], local],
  ['a local volume in a drain', [], [gke, local], drain],
  [
    'a claim that only seems to be local',
    ['local-volume'],
    [
      gke,
      edited(without('PersistentVolume', local), 'PersistentVolumeClaim', { 'spec.storageClassName': 'local-path' }),
    ],
  ],
  ['a zonal disk', [], [gke, web(['n1'], { disks: [zonalDisk] })]],
  ["a database's host path", ['finding'], [gke, writing('postgres', folder)]],
  ['any other host path', ['host-path'], [gke, writing('app', folder)]],
  ['a host path behind a claim', ['host-path'], [gke, edited(local, 'PersistentVolume', { spec: folder })]],
  ['a read-only host path', [], [gke, writing('app', { ...folder, readOnly: true })]],
  ['a socket', [], [gke, writing('app', { hostPath: { path: '/var/run/docker.sock' } })]],
  ['a folder that only begins like /run', ['host-path'], [gke, writing('app', { hostPath: { path: '/runner' } })]],
  ["a DaemonSet's host path", [], [gke, web(['n1'], { kind: 'DaemonSet', pod: mounting('app', folder) })]],
  ['a host path whose pod moves', ['finding'], writing('postgres', folder), { ...drain, evictions: [{ to: 'n2' }] }],
  [
    'a host path whose operator may not move it',
    ['host-path'],
    web(['n1'], { kind: 'Store', pod: mounting('postgres', folder) }),
    { ...drain, evictions: [{ to: 'n2' }] },
  ],
  ['a host path whose pod returns', [], writing('postgres', folder), { ...drain, evictions: [{ to: 'n1' }] }],
  ['an emptyDir beside the time zone', ['finding'], writing('postgres', { emptyDir: {} }, timeZone)],
  ['an emptyDir of an unknown image', ['empty-dir'], writing('app', { emptyDir: {} })],
  ['a read-only one', [], writing('app', { emptyDir: {}, readOnly: true })],
  ['one for temporary files', [], withTmp(8080)],
  ["the same behind a database's port", ['empty-dir'], withTmp(27_017)],
])('%s gives %j', (_, outcomes, objects, happenings) => {
  const { runs, pools } = factsOf(objects, happenings);
  expect(findLostData(runs[0], pools).map(({ caveat }) => caveat?.asks ?? 'finding')).toEqual(outcomes);
});
