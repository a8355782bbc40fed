/** Tests of static pods: they come from the manifest folder, run without the API server, and have mirrors there. */

import { describe, expect, test } from 'vitest';
import { type ActorTestKit, testActor } from '../../../../engine/actor-test-kit.ts';
import type { Pod } from '../../../../protocol/objects.ts';
import { kubelet } from '../actor.ts';
import { KubeletTest, workerOf } from '../testing/kubelet-test.ts';
import { address, inputOf, sizedPod } from '../testing/samples.ts';

function manifest(image = 'app:1'): Pod {
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name: 'agent', namespace: 'kube-system' },
    spec: { containers: [{ name: 'main', image }] },
  };
}

function createKubelet(
  staticPods: Record<string, Pod> = { 'agent.yaml': manifest() },
  set: (play: KubeletTest) => void = () => {},
) {
  const s: ActorTestKit = testActor(kubelet, { address, input: inputOf({ staticPods }) });
  return new KubeletTest(s, set);
}

const mirrorKey = 'pods/agent-n1';
const mirrorWrites = (one: KubeletTest) => one.apiCalls.filter((asked) => asked.endsWith(mirrorKey));

function workerOfAgent(one: KubeletTest) {
  const input = one.workers.get('agent-n1');
  if (input === undefined) throw new Error('the agent has no worker');
  return { input, pod: input.pod };
}

describe('a manifest in the folder', () => {
  test('becomes a pod at the machine’s first start, with a mirror in the API', () => {
    const kubeletTest = createKubelet().start();
    const { input, pod } = workerOfAgent(kubeletTest);
    expect(input.source).toBe('static');
    expect(kubeletTest.objects.get(mirrorKey)?.metadata.annotations?.['kubernetes.io/config.mirror']).toBe(
      pod.metadata.uid,
    );
    expect(kubeletTest.objects.get(mirrorKey)?.metadata.ownerReferences).toMatchObject([{ kind: 'Node', name: 'n1' }]);
  });

  test('becomes a pod even without an API server', () => {
    const kubeletTest = createKubelet(undefined, (it) => it.silent.add('object'));
    kubeletTest.settle();
    kubeletTest.advance(10_000);
    expect(workerOfAgent(kubeletTest).input).toMatchObject({ source: 'static', network: { status: true } });
    expect(kubeletTest.objects.size).toBe(0);
  });

  test('is still there after a crash, unless it was removed before', () => {
    const kubeletTest = createKubelet({
      'agent.yaml': manifest(),
      'other.yaml': { ...manifest(), metadata: { name: 'other' } },
    }).start();
    kubeletTest.actor.send('manifest.remove', { file: 'other.yaml' }, {});
    kubeletTest.settle();
    kubeletTest.advance(1000);
    kubeletTest.actor.spawned.splice(0);
    kubeletTest.actor.crash();
    kubeletTest.actor.restart();
    kubeletTest.start();
    expect([...kubeletTest.workers.keys()]).toEqual(['agent-n1']);
  });

  test('starts its pod at once when it is added later, and changes nothing when it is added again', () => {
    const kubeletTest = createKubelet({}).start();
    kubeletTest.actor.send('manifest.place', { file: 'agent.yaml', manifest: manifest() }, {});
    kubeletTest.settle();
    kubeletTest.actor.send('manifest.place', { file: 'agent.yaml', manifest: manifest() }, {});
    kubeletTest.settle();
    expect(kubeletTest.actor.spawned.filter(({ kind }) => kind === 'pod')).toHaveLength(1);
    expect(mirrorWrites(kubeletTest)).toEqual([`object.create ${mirrorKey}`]);
  });

  test('ends its pod and the mirror when it is removed', () => {
    const kubeletTest = createKubelet().start();
    const { pod } = workerOfAgent(kubeletTest);
    kubeletTest.forget();
    kubeletTest.actor.send('manifest.remove', { file: 'agent.yaml' }, {});
    kubeletTest.settle();
    expect(kubeletTest.messageTypesTo(pod)).toContain('pod.vanish');
    expect(kubeletTest.objects.has(mirrorKey)).toBe(false);
  });

  test('ends the old pod before the new one starts when it is changed', () => {
    const kubeletTest = createKubelet().start();
    const { pod } = workerOfAgent(kubeletTest);
    kubeletTest.actor.send('manifest.place', { file: 'agent.yaml', manifest: manifest('app:2') }, {});
    kubeletTest.settle();
    expect(kubeletTest.messageTypesTo(pod)).toContain('pod.vanish');
    expect(workerOfAgent(kubeletTest).pod).toBe(pod);
    kubeletTest.stopPod(pod);
    const after = workerOfAgent(kubeletTest).pod;
    expect(after.spec.containers[0]?.image).toBe('app:2');
    expect(after.metadata.uid).not.toBe(pod.metadata.uid);
    expect(workerOf(after)).not.toBe(workerOf(pod));
  });

  test('needs free resources like any other pod, and occupies them', () => {
    const big: Pod = {
      ...manifest(),
      spec: { containers: [{ name: 'main', image: 'app:1', resources: { requests: { cpu: '2' } } }] },
    };
    const kubeletTest = createKubelet({}).start();
    kubeletTest.add(sizedPod('common', { cpu: '3' }));
    kubeletTest.actor.send('manifest.place', { file: 'agent.yaml', manifest: big }, {});
    kubeletTest.settle();
    kubeletTest.stopPod(sizedPod('common', { cpu: '3' }));
    expect(workerOfAgent(kubeletTest).input.rejection).toBeUndefined();
    expect(kubeletTest.workerMessages.map(({ type }) => type)).toContain('pod.terminate');
  });
});

describe('a mirror', () => {
  test('is created again after a user deletes it, and the pod keeps running', () => {
    const kubeletTest = createKubelet().start();
    const { pod } = workerOfAgent(kubeletTest);
    const mirror = kubeletTest.objects.get(mirrorKey) as Pod;
    kubeletTest.add(mirror);
    kubeletTest.forget();
    kubeletTest.objects.delete(mirrorKey);
    kubeletTest.deletePod(mirror);
    expect(mirrorWrites(kubeletTest)).toEqual([`object.create ${mirrorKey}`]);
    expect(kubeletTest.messageTypesTo(pod)).not.toContain('pod.vanish');
  });

  test('of another configuration is deleted first', () => {
    const stale: Pod = {
      ...manifest(),
      metadata: {
        name: 'agent-n1',
        namespace: 'kube-system',
        uid: 'stale',
        annotations: { 'kubernetes.io/config.mirror': 'another-hash' },
      },
    };
    const kubeletTest = createKubelet(undefined, (it) => it.put('pods', stale));
    kubeletTest.start();
    expect(mirrorWrites(kubeletTest)).toEqual([`object.delete ${mirrorKey}`]);
    const [deletion] = kubeletTest.requests.filter(({ type }) => type === 'object.delete');
    expect(deletion?.body.options).toEqual({ gracePeriodSeconds: 0, preconditions: { uid: 'stale' } });
    kubeletTest.deletePod(stale);
    expect(mirrorWrites(kubeletTest)).toEqual([`object.delete ${mirrorKey}`, `object.create ${mirrorKey}`]);
  });

  // The reply comes last and changes nothing, but the mirror must still be checked again.
  test('is created again if the informer reports its end before the reply to the deletion', () => {
    const kubeletTest = createKubelet().start();
    const mirror = kubeletTest.objects.get(mirrorKey) as Pod;
    kubeletTest.forget().silent.add('object.delete pods');
    kubeletTest.add({ ...mirror, metadata: { ...mirror.metadata, deletionTimestamp: '2026-01-01T00:00:30Z' } });
    const [deletion] = kubeletTest.requests;
    kubeletTest.objects.delete(mirrorKey);
    kubeletTest.deletePod(mirror);
    expect(mirrorWrites(kubeletTest)).toEqual([`object.delete ${mirrorKey}`]);

    kubeletTest.actor.answer(deletion, 'request.succeeded', { code: 200, object: mirror });
    kubeletTest.settle();
    expect(mirrorWrites(kubeletTest)).toEqual([`object.delete ${mirrorKey}`, `object.create ${mirrorKey}`]);
  });

  // The mirror is reported before the reply to its creation, so it must be checked again afterwards.
  test('is deleted if its manifest was removed while it was being created', () => {
    const kubeletTest = createKubelet({}).start();
    kubeletTest.silent.add('object.create pods');
    kubeletTest.actor.send('manifest.place', { file: 'agent.yaml', manifest: manifest() }, {});
    kubeletTest.settle();
    const creation = kubeletTest.requests.find(
      ({ type, body }) => type === 'object.create' && body.resource === 'pods',
    );
    kubeletTest.actor.send('manifest.remove', { file: 'agent.yaml' }, {});
    kubeletTest.settle();
    const mirror = kubeletTest.put('pods', { ...(creation?.body.object as Pod) });
    kubeletTest.settle();
    expect(mirrorWrites(kubeletTest)).toEqual([`object.create ${mirrorKey}`]);

    kubeletTest.actor.answer(creation, 'request.succeeded', { code: 201, object: mirror });
    kubeletTest.settle();
    expect(mirrorWrites(kubeletTest)).toEqual([`object.create ${mirrorKey}`, `object.delete ${mirrorKey}`]);
    expect(kubeletTest.objects.has(mirrorKey)).toBe(false);
  });

  test('is deleted if it has no manifest', () => {
    const left: Pod = {
      ...manifest(),
      metadata: { name: 'agent-n1', namespace: 'kube-system', annotations: { 'kubernetes.io/config.mirror': 'hash' } },
    };
    const kubeletTest = createKubelet({}, (it) => it.put('pods', left)).start();
    expect(kubeletTest.objects.has(mirrorKey)).toBe(false);
    expect(kubeletTest.workers.size).toBe(0);
  });

  test('is created later if its creation fails', () => {
    const kubeletTest = createKubelet(undefined, (it) => it.silent.add('object.create pods')).start();
    kubeletTest.silent.clear();
    kubeletTest.advance(60_000);
    expect(kubeletTest.objects.has(mirrorKey)).toBe(true);
  });
});
