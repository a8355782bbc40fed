/** Tests of the claims of hosts: nothing has two owners, nothing is lost, and a refusal explains itself. */

import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { nodeAddressOf } from '../../cluster/cluster-spec.ts';
import { HostsError } from '../nats/hosts-error.ts';
import {
  checkClusterSettings,
  forgetMember,
  type JoinRequest,
  leaveHost,
  releaseHost,
  resumeHost,
  startMember,
  updateEntry,
} from './claims.ts';
import { type ClusterDocument, describeNodes, describeRoles, nodesOfHost, specOf } from './cluster-document.ts';
import { parseRoles, replicasOf } from './role-claims.ts';
import { emptyDocument, initialCluster, joinRequest, refusalOf, withJoinedHost } from './testing/example.ts';

const rolesOf = (document: ClusterDocument, host: string) => describeRoles(document.hosts[host]?.roles ?? {});
const nodesOf = (document: ClusterDocument, host: string) => describeNodes(document.hosts[host]?.nodes ?? []);

describe('roles', () => {
  test('a host gets the lowest free replica of each component', () => {
    const a = withJoinedHost(emptyDocument, 'a', joinRequest('etcd,apiserver'));
    const b = withJoinedHost(a, 'b', joinRequest('etcd,apiserver,scheduler'));
    const c = withJoinedHost(b, 'c', joinRequest('etcd'));
    expect([rolesOf(c, 'a'), rolesOf(c, 'b'), rolesOf(c, 'c')]).toEqual([
      'etcd 0, apiserver 0',
      'etcd 1, apiserver 1, scheduler 0',
      'etcd 2',
    ]);
  });

  test('a host can request certain replicas, and use the names of Kubernetes', () => {
    const a = withJoinedHost(emptyDocument, 'a', joinRequest('etcd=1,etcd=2,kube-apiserver=1'));
    expect(rolesOf(a, 'a')).toBe('etcd 1 and 2, apiserver 1');
    expect(rolesOf(withJoinedHost(a, 'b', joinRequest('etcd,apiserver')), 'b')).toBe('etcd 0, apiserver 0');
  });

  test('a new control host is refused if it would run nothing', async () => {
    const full = ['a', 'b', 'c'].reduce(
      (to, host) => withJoinedHost(to, host, joinRequest('control-plane')),
      emptyDocument,
    );
    const { fix } = await refusalOf(() => withJoinedHost(full, 'd', joinRequest('control-plane')));
    expect(fix).toContain('--control-plane 5');
    expect(nodesOf(withJoinedHost(full, 'd', joinRequest('control-plane', 1)), 'd')).toBe('node-1');
    expect(rolesOf(withJoinedHost(full, 'd', joinRequest('control-plane', 0, { takeOver: ['c'] })), 'd')).toBe(
      'etcd 2',
    );
  });

  test('control-plane stands for one free replica of each component', () => {
    const a = withJoinedHost(emptyDocument, 'a', joinRequest('control-plane'));
    const c = withJoinedHost(withJoinedHost(a, 'b', joinRequest('control-plane')), 'c', joinRequest('control-plane'));
    expect(rolesOf(c, 'a')).toBe('etcd 0, apiserver 0, scheduler 0, controller-manager 0, dns 0, metrics-server 0');
    expect(rolesOf(c, 'b')).toBe('etcd 1, apiserver 1, dns 1');
    expect(rolesOf(c, 'c')).toBe('etcd 2');
    const metrics = { ...emptyDocument, frame: { ...emptyDocument.frame, metricsServer: true } };
    expect(rolesOf(withJoinedHost(metrics, 'a', joinRequest('control-plane')), 'a')).toMatch(/metrics-server 0$/);
  });

  test('a request for what the host already has adds nothing, so a host returns with the same command line', () => {
    const a = withJoinedHost(emptyDocument, 'a', joinRequest('etcd,apiserver=1', 4));
    const again = withJoinedHost(a, 'a', joinRequest('etcd,apiserver=1', 4));
    expect(again.hosts.a).toEqual({ ...a.hosts.a, starts: 2 });
    expect(withJoinedHost(a, 'a').hosts.a).toEqual({ ...a.hosts.a, starts: 2 });
  });

  test('a request for a replica of another host is refused, with the owner and the fix', async () => {
    const a = withJoinedHost(emptyDocument, 'a', joinRequest('scheduler,etcd'));
    expect(await refusalOf(() => withJoinedHost(a, 'b', joinRequest('scheduler')))).toMatchObject({
      code: 'had',
      message: 'scheduler has no free replica: the only replica is taken (scheduler 0 on a)',
      fix: expect.stringContaining('--take-over'),
    });
    expect(await refusalOf(() => withJoinedHost(a, 'b', joinRequest('etcd=0')))).toMatchObject({
      message: 'etcd 0 belongs to host a',
      fix: expect.stringContaining('--take-over a'),
    });
    expect((await refusalOf(() => withJoinedHost(a, 'b', joinRequest('etcd=3')))).message).toBe(
      'cluster c has only the etcd replicas 0 to 2',
    );
    expect((await refusalOf(() => withJoinedHost(a, 'b', joinRequest('cluster-autoscaler')))).message).toBe(
      'cluster c has no cluster-autoscaler',
    );
  });

  test.each([
    ['etcdd', 'did you mean "etcd"?'],
    ['web', /the roles are etcd, apiserver/],
    ['etcd=x', 'write etcd=1 for replica 1, counted from 0'],
  ])('%s is refused as a role', async (text, fix) => {
    expect(await refusalOf(() => parseRoles(text))).toMatchObject({ code: 'bad-ask', fix: expect.stringMatching(fix) });
  });
});

describe('nodes', () => {
  test('are named and numbered in one sequence over all hosts', () => {
    const b = withJoinedHost(withJoinedHost(emptyDocument, 'a', joinRequest('', 3)), 'b', joinRequest('', 500));
    expect([nodesOf(b, 'a'), nodesOf(b, 'b')]).toEqual(['node-1..node-3 (3)', 'node-4..node-503 (500)']);
    const nodes = nodesOfHost(b.hosts.b);
    expect([nodes[0]?.name, nodes[0]?.address]).toEqual(['node-4', nodeAddressOf(3)]);
    expect(specOf(b).nodes).toHaveLength(503);
    expect(new Set(specOf(b).nodes.map(({ address }) => address)).size).toBe(503);
  });

  test('with another prefix are counted by themselves, and have addresses of their own', () => {
    const a = withJoinedHost(emptyDocument, 'a', joinRequest('', 3));
    const gpu = {
      count: 2,
      prefix: 'gpu-',
      labels: { gpu: 'yes' },
      capacity: { 'example.com/gpu': '4' },
      zones: ['x', 'y'],
    };
    const b = withJoinedHost(a, 'b', joinRequest('', 0, { nodes: [gpu] }));
    expect(nodesOfHost(b.hosts.b)).toMatchObject([
      { name: 'gpu-1', address: nodeAddressOf(3), labels: { gpu: 'yes' }, zone: 'x' },
      { name: 'gpu-2', address: nodeAddressOf(4), capacity: { cpu: '4', 'example.com/gpu': '4' }, zone: 'y' },
    ]);
  });

  test('are added as one more range when a host requests more of them', () => {
    const two = withJoinedHost(withJoinedHost(emptyDocument, 'a', joinRequest('', 3)), 'b', joinRequest('', 2));
    expect(nodesOf(withJoinedHost(two, 'a', joinRequest('', 5)), 'a')).toBe('node-1..node-3 (3), node-6..node-7 (2)');
  });

  test('are not changed by a request for fewer or others, which names what the host has', async () => {
    const a = withJoinedHost(emptyDocument, 'a', joinRequest('', 3));
    expect(await refusalOf(() => withJoinedHost(a, 'a', joinRequest('', 2)))).toMatchObject({
      code: 'differs',
      message: 'host a already has node-1..node-3 (3), and only 2 were requested',
      fix: expect.stringContaining('--release a'),
    });
    const large = joinRequest('', 0, { nodes: [{ count: 3, capacity: { cpu: '64' } }] });
    expect((await refusalOf(() => withJoinedHost(a, 'a', large))).message).toMatch(/with other options/);
  });

  test('are limited by the number of addresses', async () => {
    const all = withJoinedHost(emptyDocument, 'a', joinRequest('', 120_000));
    const addresses = nodesOfHost(all.hosts.a).map(({ address }) => address);
    expect(addresses.slice(65_532, 65_534)).toEqual(['172.18.255.254', '100.64.0.2']);
    expect(new Set(addresses).size).toBe(120_000);
    expect((await refusalOf(() => withJoinedHost(all, 'b', joinRequest('', 1)))).message).toMatch(
      /do not fit: there are addresses for 0/,
    );
  });

  test('cannot have a prefix that ends in a digit, since two nodes would get one name', async () => {
    const asked = joinRequest('', 0, { nodes: [{ count: 1, prefix: 'node-1' }] });
    expect((await refusalOf(() => withJoinedHost(emptyDocument, 'a', asked))).fix).toBe(
      'use one that does not, such as "node-1-"',
    );
  });
});

describe('a host', () => {
  const two = withJoinedHost(
    withJoinedHost(emptyDocument, 'a', joinRequest('etcd,scheduler', 3)),
    'b',
    joinRequest('etcd', 2),
  );

  test('keeps its claim until it is released; then others can take it', async () => {
    expect((await refusalOf(() => withJoinedHost(two, 'c', joinRequest('scheduler')))).code).toBe('had');
    expect(nodesOf(withJoinedHost(two, 'c', joinRequest('', 2)), 'c')).toBe('node-6..node-7 (2)');
    const released = releaseHost(two, 'a', new Set(['b']));
    const c = withJoinedHost(released, 'c', joinRequest('etcd,scheduler', 2));
    expect([rolesOf(c, 'c'), nodesOf(c, 'c')]).toEqual(['etcd 0, scheduler 0', 'node-1..node-2 (2)']);
    expect(nodesOf(withJoinedHost(released, 'c', joinRequest('', 4)), 'c')).toBe('node-6..node-9 (4)');
  });

  test('can be taken over by name, with all it had', () => {
    const c = withJoinedHost(two, 'c', joinRequest('', 1, { nodes: [], takeOver: ['a'] }), ['b']);
    expect(c.hosts.a).toBeUndefined();
    expect([rolesOf(c, 'c'), nodesOf(c, 'c')]).toEqual(['etcd 0, scheduler 0', 'node-1..node-3 (3)']);
    const b = withJoinedHost(two, 'b', joinRequest('', 0, { takeOver: ['a'] }));
    expect([rolesOf(b, 'b'), nodesOf(b, 'b')]).toEqual([
      'etcd 0 and 1, scheduler 0',
      'node-4..node-5 (2), node-1..node-3 (3)',
    ]);
    // A second start with the same command line.
    expect(withJoinedHost(c, 'c', joinRequest('', 0, { takeOver: ['a'] })).hosts.c).toEqual({
      ...c.hosts.c,
      starts: 2,
    });
  });

  test('cannot be taken over, released or replaced while it is alive', async () => {
    const takeOver = joinRequest('', 0, { takeOver: ['a'] });
    expect(await refusalOf(() => withJoinedHost(two, 'c', takeOver, ['a']))).toMatchObject({
      code: 'in-use',
      message:
        'host a is running as process 100 on machine machine-a-id, and has etcd 0, scheduler 0, node-1..node-3 (3)',
    });
    expect((await refusalOf(() => releaseHost(two, 'a', new Set(['a'])))).code).toBe('in-use');
    expect(await refusalOf(() => withJoinedHost(two, 'a', joinRequest(''), ['a']))).toMatchObject({
      code: 'in-use',
      message: 'host a is already running as process 100 on machine machine-a-id, since 2026-01-02T00:00:00.000Z',
      fix: expect.stringContaining('--name a-2'),
    });
  });

  test('cannot be taken over or released if it is unknown', async () => {
    expect(
      (await refusalOf(() => withJoinedHost(emptyDocument, 'c', joinRequest('', 0, { takeOver: ['x'] })))).fix,
    ).toBe('its hosts are: none');
    expect((await refusalOf(() => releaseHost(two, 'x', new Set()))).fix).toBe('its hosts are: a, b');
    expect((await refusalOf(() => withJoinedHost(two, 'a', joinRequest('', 0, { takeOver: ['a'] })))).code).toBe(
      'bad-ask',
    );
  });

  test('continues after a gap if the claim is still its own, but not when another process has it', async () => {
    expect(resumeHost(two, 'a', 'a-id').hosts.a).toMatchObject({ id: 'a-id', returns: 1 });
    expect((await refusalOf(() => resumeHost(two, 'a', 'older'))).message).toMatch(
      /^host a now runs as another process: 100/,
    );
    const c = withJoinedHost(two, 'c', joinRequest('', 0, { takeOver: ['a'] }));
    expect(await refusalOf(() => resumeHost(c, 'a', 'a-id'))).toMatchObject({ code: 'lost' });
  });

  test('is marked as left when it ends in good order, and keeps its claim', () => {
    const left = leaveHost(two, 'a', 'a-id', 5);
    expect(left.hosts.a).toEqual({ ...two.hosts.a, leftAt: 5 });
    expect(withJoinedHost(left, 'a').hosts.a).not.toHaveProperty('leftAt');
    expect(leaveHost(two, 'a', 'older', 5)).toBe(two);
  });
});

describe('a member of etcd', () => {
  const started = startMember(
    withJoinedHost(emptyDocument, 'b', joinRequest('etcd=1')),
    'b',
    'b-id',
    1,
    'd1',
    Date.UTC(2026, 0, 3),
  );

  test('that was started can only be claimed with its data', async () => {
    expect(await refusalOf(() => withJoinedHost(started, 'b', joinRequest('etcd')))).toMatchObject({
      code: 'no-data',
      message: 'etcd 1 has data on host b, written since 2026-01-03T00:00:00.000Z (d1), and this host does not have it',
      fix: expect.stringMatching(/--data-dir of host b.*--forget-etcd 1/),
    });
    expect(
      (await refusalOf(() => withJoinedHost(started, 'b', joinRequest('', 0, { data: { 1: 'other' } })))).message,
    ).toMatch(/different data/);
    expect(rolesOf(withJoinedHost(started, 'b', joinRequest('', 0, { data: { 1: 'd1' } })), 'b')).toBe('etcd 1');
  });

  test('goes first to the host that has its data, then comes the lowest one that was never started', async () => {
    const free = releaseHost(started, 'b', new Set());
    expect(rolesOf(withJoinedHost(free, 'c', joinRequest('etcd')), 'c')).toBe('etcd 0');
    expect(rolesOf(withJoinedHost(free, 'c', joinRequest('etcd', 0, { data: { 1: 'd1' } })), 'c')).toBe('etcd 1');
    const two = withJoinedHost(withJoinedHost(free, 'x', joinRequest('etcd')), 'y', joinRequest('etcd'));
    expect([rolesOf(two, 'x'), rolesOf(two, 'y')]).toEqual(['etcd 0', 'etcd 2']);
    expect((await refusalOf(() => withJoinedHost(two, 'z', joinRequest('etcd')))).code).toBe('no-data');
  });

  test('needs its data in a takeover too', async () => {
    const takeOver = { takeOver: ['b'] };
    expect((await refusalOf(() => withJoinedHost(started, 'c', joinRequest('', 0, takeOver)))).code).toBe('no-data');
    expect(rolesOf(withJoinedHost(started, 'c', joinRequest('', 0, { ...takeOver, data: { 1: 'd1' } })), 'c')).toBe(
      'etcd 1',
    );
  });

  test('can start empty after its lost data were forgotten', async () => {
    expect((await refusalOf(() => forgetMember(started, 1, new Set(['b'])))).code).toBe('in-use');
    expect((await refusalOf(() => forgetMember(started, 0, new Set()))).code).toBe('bad-ask');
    expect(rolesOf(withJoinedHost(forgetMember(started, 1, new Set()), 'b'), 'b')).toBe('etcd 1');
  });

  test('then has to catch up, unless no member has data any more', () => {
    const both = { ...started, members: { ...started.members, 0: { data: 'd0', host: 'a', at: 0 } } };
    const withoutOne = forgetMember(both, 1, new Set());
    expect(withoutOne.hasNewcomers).toBe(true);
    expect(forgetMember(withoutOne, 0, new Set()).hasNewcomers).toBeUndefined();
  });

  test('can only be started by its own host', async () => {
    expect((await refusalOf(() => startMember(started, 'b', 'older', 1, 'd', 0))).code).toBe('lost');
    expect((await refusalOf(() => startMember(started, 'b', 'b-id', 0, 'd', 0))).code).toBe('had');
    expect(startMember(started, 'b', 'b-id', 1, 'd1', 0)).toBe(started);
  });
});

describe('a cluster', () => {
  test('cannot be created again with other settings', async () => {
    const { frame } = initialCluster;
    const { etcd, ...rest } = frame.controlPlane;
    expect(() => checkClusterSettings(emptyDocument, { ...frame, controlPlane: { ...rest, etcd } })).not.toThrow();
    const asked = { ...frame, controlPlane: { ...frame.controlPlane, etcd: 5 }, masterZones: ['x'] };
    expect((await refusalOf(() => checkClusterSettings(emptyDocument, asked))).message).toBe(
      'cluster c already exists, and was created with different controlPlane, masterZones',
    );
  });
});

/** The actions of hosts, in any order; the live hosts are those with a lease. */
const hostActions = fc.array(
  fc.record({
    host: fc.constantFrom('a', 'b', 'c', 'd'),
    deed: fc.constantFrom('join', 'leave', 'die', 'release', 'takeOver'),
    other: fc.constantFrom('a', 'b', 'c', 'd'),
    roles: fc.array(fc.constantFrom('etcd', 'etcd=1', 'apiserver', 'scheduler=0', 'control-plane'), { maxLength: 3 }),
    nodes: fc.integer({ min: 0, max: 9 }),
    prefix: fc.constantFrom('node-', 'gpu-'),
  }),
  { maxLength: 40 },
);

test('whatever hosts do in whatever order, nothing has two owners and no live host loses anything', async () => {
  await fc.assert(
    fc.property(hostActions, (all) => {
      let document = emptyDocument;
      const living = new Set<string>();
      all.forEach(({ host, deed, other, roles, nodes, prefix }, i) => {
        const before = document;
        try {
          if (deed === 'join' || deed === 'takeOver') {
            const takeOver = deed === 'takeOver' ? [other] : [];
            const asked = joinRequest(roles.join(','), 0, { nodes: [{ count: nodes, prefix }], takeOver });
            document = withJoinedHost(document, host, asked, [...living]);
            living.add(host);
          } else if (deed === 'release') document = releaseHost(document, host, living);
          else {
            if (deed === 'leave') document = leaveHost(document, host, `${host}-id`, i);
            living.delete(host);
          }
        } catch (error) {
          if (!(error instanceof HostsError)) throw error;
        }
        check(before, document, living, host);
      });
    }),
    { numRuns: 300 },
  );
});

function check(before: ClusterDocument, after: ClusterDocument, living: ReadonlySet<string>, doer: string): void {
  const counts = new Map(replicasOf(after.frame));
  const replicas = Object.values(after.hosts).flatMap(({ roles }) =>
    Object.entries(roles).flatMap(([component, indexes = []]) => {
      for (const index of indexes) expect(index).toBeLessThan(counts.get(component as 'etcd') ?? 0);
      return indexes.map((index) => `${component} ${index}`);
    }),
  );
  expect(new Set(replicas).size).toBe(replicas.length);
  const { nodes } = specOf(after);
  expect(new Set(nodes.map(({ name }) => name)).size).toBe(nodes.length);
  expect(new Set(nodes.map(({ address }) => address)).size).toBe(nodes.length);
  for (const host of living) {
    if (host === doer) continue;
    expect(after.hosts[host]).toEqual(before.hosts[host]);
  }
}

test('a host that returns without a number of nodes keeps those that it had', async () => {
  const byDefault = (more: object = {}) =>
    joinRequest('', 0, { nodes: [{ count: 3, ...more }], isNodeCountDefault: true });
  const countAfter = (first: object, again: JoinRequest) => {
    const document = withJoinedHost(emptyDocument, 'a', joinRequest('', 0, { nodes: [{ count: 1, ...first }] }));
    return nodesOfHost(withJoinedHost(document, 'a', again).hosts.a).length;
  };
  expect(nodesOfHost(withJoinedHost(emptyDocument, 'a', byDefault()).hosts.a)).toHaveLength(3);
  expect(countAfter({}, byDefault())).toBe(1);
  expect(countAfter({ count: 0 }, byDefault())).toBe(0);
  expect(countAfter({ count: 5, capacity: { cpu: '8' } }, byDefault())).toBe(5);
  expect(countAfter({ zones: ['a'] }, byDefault({ zones: ['a'] }))).toBe(1);
  expect((await refusalOf(() => countAfter({}, byDefault({ zones: ['a'] })))).code).toBe('differs');
});

describe('the files in the volumes of a host', () => {
  const joined = withJoinedHost(emptyDocument, 'a', joinRequest('', 2));
  const filled = updateEntry(joined, 'a', 'a-id', { hasVolumes: true });
  const holding = updateEntry(joined, 'a', 'a-id', { heldVolumes: ['c.node.node-9.runtime'] });

  test.each<[string, ClusterDocument, string, Partial<JoinRequest>]>([
    ['a take-over', filled, 'b', { takeOver: ['a'] }],
    ['a take-over while it holds restored ones', holding, 'b', { takeOver: ['a'] }],
    ['a return without its folder', filled, 'a', { lacksFolder: true }],
  ])('are not lost in %s, unless that is accepted', async (_, document, host, more) => {
    const refusal = await refusalOf(() => withJoinedHost(document, host, joinRequest('', 0, more)));
    expect(refusal).toMatchObject({ subject: 'host a', fix: expect.stringContaining('--accept-data-loss') });
    const accepted = joinRequest('', 0, { ...more, nodes: [], acceptsLoss: true });
    expect(nodesOf(withJoinedHost(document, host, accepted), host)).toBe(nodesOf(joined, 'a'));
    expect(() => withJoinedHost(joined, host, { ...accepted, acceptsLoss: false })).not.toThrow();
  });
});
