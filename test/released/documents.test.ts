/** Goal: a host of this version restores a cluster from each format of the document that a release wrote. */

import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { readAddonModule } from '../../cluster/addons/load-addons.ts';
import type { ClusterDocument } from '../../deploy/hosts/cluster-document.ts';
import { VirtualHosts } from '../../deploy/hosts/testing/virtual-hosts.ts';

const scheduler = 'examples/scheduler/bin-packer.ts';
const folder = join(import.meta.dirname, 'documents');

test.each(readdirSync(folder))('a host keeps the settings, hosts and members in %s', async (name) => {
  const path = join(folder, name);
  const stored: ClusterDocument = JSON.parse(readFileSync(path, 'utf8'));
  const hosts = new VirtualHosts();
  const copy = { path, readDocument: () => stored, storeDocument() {} };
  const { seed, foundedAt, members, clock } = stored;
  // The document names a module by its path on another machine.
  const frame = { ...stored.frame, ...(stored.frame.addons && { addons: [readAddonModule(scheduler)] }) };
  const request = { data: { 0: members[0]?.data ?? '' } };
  const host = await hosts.join('a', { copy, request, initialCluster: { frame, seed, foundedAt } });

  const { addons, ...settings } = frame;
  expect(hosts.document).toMatchObject({ format: 5, frame: settings, seed, members, ...(clock && { clock }) });
  expect(hosts.document?.frame.addons?.map(({ names }) => names)).toEqual(addons?.map(({ names }) => names));
  expect(hosts.document?.hosts.b?.nodes).toEqual(stored.hosts.b?.nodes);
  expect(host.claims).toContain('etcd 0');
});
