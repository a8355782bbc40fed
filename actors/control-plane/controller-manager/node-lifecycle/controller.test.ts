/** Tests of the node-lifecycle controller. The test acts as its informers and the API server. */

import { describe, expect, test } from 'vitest';
import type { ReceivedMessage } from '../../../../engine/actor-test-kit.ts';
import { withMeta } from '../../../../protocol/kubernetes/meta.ts';
import { failure } from '../../../../protocol/kubernetes/status.ts';
import type { Node, Taint } from '../../../../protocol/objects.ts';
import { toRfc3339 } from '../../../../protocol/time.ts';
import { lease, node, pod, ready } from '../testing/objects.ts';
import { type ControllerTest, describeCalls, testController } from '../testing/stage.ts';
import { nodeLifecycleReconciler as rule } from './controller.ts';

/** Answers as the API server for nodes. The informer reports the writes, and all other requests are returned. */
class Cluster {
  readonly p: ControllerTest<unknown>;
  readonly calls: string[] = [];
  readonly nodes = new Map<string, Node>();
  #version = 1;

  constructor(p: ControllerTest<unknown>, nodes: readonly Node[]) {
    this.p = p;
    for (const one of nodes) this.nodes.set(one.metadata.name, one);
  }

  /** Advances the time by this number of seconds. The kubelets of these nodes renew their leases every ten seconds. */
  pass(seconds: number, living: readonly string[] = []): void {
    for (let second = 0; second < seconds; second++) {
      this.p.advance(1000);
      if (second % 10 === 9) for (const name of living) this.p.change(lease(name, toRfc3339(this.p.stage.now)));
      this.serve();
    }
  }

  taints(name: string): string[] {
    return (this.nodes.get(name)?.spec?.taints ?? []).map(({ key, effect }) => `${key.split('/')[1]}:${effect}`);
  }

  serve(): void {
    for (let calls = this.p.takeRequests(); calls.length > 0; calls = this.p.takeRequests())
      for (const call of calls) this.#take(call);
  }

  #take(call: ReceivedMessage): void {
    const { type, body } = call;
    this.calls.push(...describeCalls([call]));
    const known = this.nodes.get(body.name);
    if (body.resource !== 'nodes' || known === undefined) {
      this.p.ok(call, body.object);
      return;
    }
    if (type === 'object.get') {
      this.p.ok(call, known);
      return;
    }
    this.#version += 1;
    const given = type === 'object.replace' ? body.object : patched(known, body.patch);
    const stored = withMeta(given as Node, { resourceVersion: String(this.#version) });
    this.nodes.set(body.name, stored);
    this.p.ok(call, stored);
    this.p.change(stored);
  }
}

function patched(known: Node, patch: { metadata?: { labels?: object }; spec?: { taints?: Taint[] | null } }): Node {
  const taints = patch.spec?.taints === undefined ? known.spec?.taints : (patch.spec.taints ?? undefined);
  const labels = { ...known.metadata.labels, ...patch.metadata?.labels };
  const { taints: _, ...spec } = known.spec ?? {};
  return { ...withMeta(known, { labels }), spec: taints === undefined ? spec : { ...spec, taints } };
}

/** A cluster of nodes with a recent heartbeat, and these other objects. */
function cluster(nodes: readonly Node[], pods: readonly ReturnType<typeof pod>[] = []): Cluster {
  const leases = nodes.map(({ metadata }) => lease(metadata.name, '2026-01-01T00:00:00Z'));
  const c = new Cluster(testController(rule, [...nodes, ...leases, ...pods]) as ControllerTest<unknown>, nodes);
  c.serve();
  return c;
}

const names = (count: number) => Array.from({ length: count }, (_, i) => `n${i + 1}`);
const podOn = (nodeName: string) => pod(`on-${nodeName}`, { spec: { nodeName } });

test('a new node is reported once', () => {
  const c = cluster([node('n1')]);
  c.pass(30, ['n1']);
  expect(c.p.events()).toEqual(['RegisteredNode: Node n1 event: Registered Node n1 in Controller']);
});

test('nothing is written while nothing changes', () => {
  const c = cluster(names(3).map((name) => node(name)));
  c.calls.length = 0;
  c.pass(300, names(3));
  expect(c.calls).toEqual([]);
});

test('a removed node is reported and forgotten', () => {
  const c = cluster([node('n1'), node('n2')]);
  c.p.remove(node('n1'));
  c.pass(5, ['n2']);
  expect(c.p.events().at(-1)).toBe('RemovingNode: Node n1 event: Removing Node n1 from Controller');
});

describe('a new node', () => {
  test('that is not ready gets taints, which are removed when it is ready', () => {
    const c = cluster([node('n0'), node('n1', 'False')]);
    c.pass(5, ['n0', 'n1']);
    expect(c.taints('n1').sort()).toEqual(['not-ready:NoExecute', 'not-ready:NoSchedule']);
    const now = c.nodes.get('n1') as Node;
    const better = { ...now, status: { ...node('n1', 'True', { heartbeat: '2026-01-01T00:00:06Z' }).status } } as Node;
    c.nodes.set('n1', better);
    c.p.change(better);
    c.serve();
    expect(c.taints('n1')).toEqual(['not-ready:NoExecute']);
    c.pass(6, ['n0', 'n1']);
    expect(c.taints('n1')).toEqual([]);
  });

  test('has its platform in the old labels too', () => {
    const c = cluster([node('n1', 'True', { meta: { labels: { 'kubernetes.io/os': 'linux' } } })]);
    expect(c.nodes.get('n1')?.metadata.labels).toMatchObject({ 'beta.kubernetes.io/os': 'linux' });
  });
});

describe('a node that falls silent', () => {
  test('is marked after 50 s, and tainted against new pods and those that it has', () => {
    // The taint that evicts comes at once, and not with the next check.
    const c = cluster([node('n0'), node('n1')], [podOn('n1')]);
    c.pass(49, ['n0']);
    expect(c.nodes.get('n1')?.status?.conditions?.[0]?.status).toBe('True');
    c.pass(1, ['n0']);
    expect(c.nodes.get('n1')?.status?.conditions?.[0]).toMatchObject({
      status: 'Unknown',
      reason: 'NodeStatusUnknown',
    });
    c.pass(1, ['n0']);
    expect(c.taints('n1')).toEqual(['unreachable:NoSchedule', 'unreachable:NoExecute']);
  });

  test('has its pods marked as not ready once, with events about both', () => {
    const c = cluster([node('n0'), node('n1')], [podOn('n1'), podOn('n0')]);
    c.calls.length = 0;
    c.pass(60, ['n0']);
    expect(c.calls.filter((call) => call.includes('pods'))).toEqual(['replace pods/on-n1 status']);
    expect(c.p.events().filter((event) => event.startsWith('NodeNotReady'))).toEqual([
      'NodeNotReady: Node n1 status is now: NodeNotReady',
      'NodeNotReady: Node is not ready',
    ]);
  });

  test('is not changed if it was only slow', () => {
    const c = cluster([node('n0'), node('n1')]);
    c.pass(49, ['n0']);
    c.p.change(lease('n1', '2026-01-01T00:00:48Z'));
    c.pass(40, ['n0']);
    expect(c.taints('n1')).toEqual([]);
  });

  test('loses its taints when it reports again', () => {
    const c = cluster([node('n0'), node('n1')]);
    c.pass(60, ['n0']);
    const now = c.nodes.get('n1') as Node;
    const back = { ...now, status: node('n1', 'True', { heartbeat: '2026-01-01T00:01:01Z' }).status } as Node;
    c.nodes.set('n1', back);
    c.p.change(back);
    c.pass(6, ['n0', 'n1']);
    expect(c.taints('n1')).toEqual([]);
  });

  test('has no pods evicted if its status cannot be written', () => {
    const p = testController(rule, [node('n0'), node('n1')]) as ControllerTest<unknown>;
    for (let second = 0; second < 60; second++) {
      p.advance(1000);
      if (second % 10 === 9) p.change(node('n0', 'True', { heartbeat: toRfc3339(p.stage.now) }));
      for (const call of p.takeRequests()) {
        expect(describeCalls([call])).toEqual([expect.stringMatching(/(replace nodes\/n1 status|get nodes\/n1)/)]);
        if (call.type === 'object.get') p.ok(call, node('n1'));
        else p.refuse(call, failure.conflict('nodes', 'n1', 'changed'));
      }
    }
  });
});

describe('a pod', () => {
  test('is marked at once if its new node is not ready', () => {
    const c = cluster([node('n0'), node('n1', 'False')]);
    c.calls.length = 0;
    c.p.add(podOn('n1'));
    c.p.add(pod('starting', { status: { conditions: [ready(false)] } }));
    c.p.add(podOn('n0'));
    c.serve();
    expect(c.calls).toEqual(['replace pods/on-n1 status']);
  });
});

describe('when many nodes fall silent at once', () => {
  test('their pods are evicted at a rate of one node every ten seconds', () => {
    // A check at the exact time of an eviction once queued the node again, so that every second eviction was lost.
    const c = cluster(names(10).map((name) => node(name)));
    const living = names(10).slice(3);
    const evicted = () => names(3).filter((name) => c.taints(name).includes('unreachable:NoExecute')).length;
    c.pass(55, living);
    expect(evicted()).toBe(1);
    c.pass(10, living);
    expect(evicted()).toBe(2);
    c.pass(10, living);
    expect(evicted()).toBe(3);
  });

  test('nothing is evicted if they are most of a small zone', () => {
    const c = cluster(names(5).map((name) => node(name)));
    c.pass(120, ['n1']);
    expect(
      names(5)
        .flatMap((name) => c.taints(name))
        .filter((taint) => taint.endsWith('NoExecute')),
    ).toEqual([]);
    expect(c.taints('n2')).toEqual(['unreachable:NoSchedule']);
  });

  test('nothing is evicted if they are all nodes, and the queue starts again with the first that is ready', () => {
    const c = cluster(names(3).map((name) => node(name)));
    c.pass(120);
    expect(c.taints('n1')).toEqual(['unreachable:NoSchedule']);
    const now = c.nodes.get('n1') as Node;
    const back = { ...now, status: node('n1', 'True', { heartbeat: '2026-01-01T00:02:00Z' }).status } as Node;
    c.nodes.set('n1', back);
    c.p.change(back);
    c.pass(9, ['n1']);
    expect(c.taints('n1')).toEqual([]);
  });

  test('the other nodes have their full grace period again after the first one is ready', () => {
    const c = cluster([node('n1', 'False'), node('n2', 'False')]);
    c.pass(30);
    const now = c.nodes.get('n2') as Node;
    const back = { ...now, status: node('n2', 'True', { heartbeat: '2026-01-01T00:00:30Z' }).status } as Node;
    c.nodes.set('n2', back);
    c.p.change(back);
    const silent = () => c.nodes.get('n1')?.status?.conditions?.[0]?.status;
    c.pass(50, ['n2']);
    expect(silent()).toBe('False');
    c.pass(15, ['n2']);
    expect(silent()).toBe('Unknown');
  });
});
