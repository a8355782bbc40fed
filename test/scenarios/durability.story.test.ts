/**
 * Goal: no acknowledged write is lost, whichever part of the control plane dies with everything its disk had not
 * synced.
 *
 * Method: with many seeds, a user writes continuously to a control plane with a slow disk, and something dies
 * meanwhile.
 */

import { describe, expect, test } from 'vitest';
import type { Message } from '../../protocol/message.ts';
import type { RequestSucceeded } from '../../protocol/messages/api.ts';
import { startTestCluster, type TestCluster } from '../test-cluster.ts';

/** Starts a user who writes without waiting for replies, and records the resourceVersion of each acknowledged object. */
function startWriting({ engine }: TestCluster) {
  const user = engine.addExternalActor('c.client.writer', undefined, { machine: 'outside' });
  const pendingWrites = new Map<number, string>();
  const acknowledged = new Map<string, string>();
  user.handler = (message) => {
    const name = pendingWrites.get(message.request);
    if (name === undefined || message.type !== 'request.succeeded') return;
    acknowledged.set(name, (message as RequestSucceeded).body.object.metadata.resourceVersion ?? '');
  };
  const write = () => {
    const object = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: `map-${pendingWrites.size}` } };
    const body = { resource: 'configmaps', namespace: 'default', object };
    const options = { deadlineMs: 5000 };
    pendingWrites.set(
      user.request<Message>('c.master.apiserver', 'object.create', body, options),
      object.metadata.name,
    );
  };
  return { write, acknowledged };
}

const etcd = 'c.master.etcd.0';
const apiserver = 'c.master.apiserver.0';
const power = 'the power';

describe('no acknowledged write is lost', () => {
  test.each([
    ['etcd dies', etcd, 1],
    ['one of three members of etcd dies', etcd, 3],
    ['the kube-apiserver dies', apiserver, 1],
    ['the whole control plane loses its power', power, 1],
    ['a machine with one of three members of etcd loses its power', power, 3],
  ])('when %s again and again during the writes', (_, victim, members) => {
    let acknowledgements = 0;
    for (let seed = 1; seed <= 6; seed++) {
      const cluster = startTestCluster({ nodes: 0, seed, controlPlane: { etcd: members } });
      const { engine } = cluster;
      // Slow enough that at each death some write is not on the disk yet.
      engine.setDisk('master-0', { fsyncMs: 40 });
      const { write, acknowledged } = startWriting(cluster);
      for (let death = 1; death <= 3; death++) {
        for (let i = 0; i < 10; i++) {
          write();
          cluster.advance(7 + seed + death);
        }
        if (victim === power) engine.powerOff('master-0');
        else engine.crash(victim, { loseUnsynced: true });
        cluster.advance(100 * seed);
        if (victim === power) engine.powerOn('master-0');
        else engine.restart(victim);
        cluster.advance(3000);
      }
      cluster.advance(10_000);

      for (const [name, version] of acknowledged) {
        expect(cluster.find('configmaps', name)?.metadata.resourceVersion, `${name}, seed ${seed}`).toBe(version);
      }
      expect(new Set(acknowledged.values()).size).toBe(acknowledged.size);
      acknowledgements += acknowledged.size;
    }
    // Without acknowledged writes the test would prove nothing.
    expect(acknowledgements).toBeGreaterThan(60);
  });
});
