/** Tests of users' add-ons on several hosts: their roles, and that all running hosts have the same modules. */

import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { readAddonModule } from '../../cluster/addons/load-addons.ts';
import type { AddonModule } from '../../runtimes/modules/addon-module.ts';
import { describeRoles } from './cluster-document.ts';
import type { JoinOptions } from './join-cluster.ts';
import { parseRoles } from './role-claims.ts';
import { initialCluster } from './testing/example.ts';
import { takingOver, VirtualHosts } from './testing/virtual-hosts.ts';

const folder = mkdtempSync(join(tmpdir(), 'troupe-addon-versions-'));
afterAll(() => rmSync(folder, { recursive: true }));

const census = readAddonModule('cluster/testing/census-addons.ts');
const idle = readAddonModule('cluster/testing/idle-addons.ts');
writeFileSync(
  join(folder, 'census-addons.ts'),
  readFileSync(census.file, 'utf8').replace('replicas: 2', 'replicas: 1'),
);
const newCensus = readAddonModule(join(folder, 'census-addons.ts'));

const joining = (addons: AddonModule[], roles = ''): Partial<JoinOptions> => ({
  addons,
  request: { roles: parseRoles(roles, addons) },
});
const founding = (addons: AddonModule[], roles = ''): Partial<JoinOptions> => ({
  ...joining(addons, roles),
  initialCluster: { ...initialCluster, frame: { ...initialCluster.frame, addons } },
});

test('the replicas of add-ons are roles that hosts claim and take over', async () => {
  const hosts = new VirtualHosts();
  await hosts.found('', founding([census, idle], 'census-clerk'));
  const b = await hosts.join('b', joining([idle, census], 'census-clerk,idle-scheduler'));
  expect(b.claims).toEqual(['host b', 'census-clerk 1', 'scheduler 0']);
  expect(describeRoles(b.membership.entry.roles, hosts.document?.frame)).toBe('census-clerk 1, idle-scheduler 0');
  expect((await hosts.refusal('d', joining([census, idle], 'kube-scheduler'))).code).toBe('had');
  b.clock.stop();
  const d = await hosts.join('d', { ...takingOver('b'), addons: [census, idle] });
  expect(d.claims).toEqual(['host d', 'census-clerk 1', 'scheduler 0']);
  expect(() => parseRoles('census-agent', [census])).toThrow('it runs on every node');
});

test('a host with fewer, more or other modules is refused, although it could read the files', async () => {
  const hosts = new VirtualHosts();
  await hosts.found('', founding([census]));
  expect((await hosts.refusal('b')).fix).toMatch(/add --addon census-addons.ts$/);
  expect((await hosts.refusal('b', joining([newCensus]))).message).toContain(`has the hash ${newCensus.hash}`);
  expect((await hosts.refusal('b', joining([census, idle]))).message).toContain('without the add-on idle-addons.ts');
  expect(hosts.hostNames).toEqual(['a']);
});

test('the version changes only while no other host runs, and a host that wakes with the old one exits', async () => {
  const hosts = new VirtualHosts();
  const a = await hosts.found('', founding([census], 'census-clerk'));
  const b = await hosts.join('b', joining([census], 'census-clerk'));
  await hosts.time.run(a.membership.leave());
  expect((await hosts.refusal('a', founding([newCensus]))).fix).toContain('stop all hosts');
  b.clock.stop();
  await hosts.join('a', founding([newCensus]));
  expect(hosts.document).toMatchObject({ frame: { addons: [newCensus] } });
  expect(hosts.document?.hosts.b?.roles).toEqual({});
  b.clock.resume();
  await hosts.time.pass(60_000);
  expect([b.events.at(-1), b.isValid]).toEqual(['lost', false]);
  expect(b.reason).toContain("runs other versions of the cluster's add-ons");
});
