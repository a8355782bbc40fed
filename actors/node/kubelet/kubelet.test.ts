/** Tests of a kubelet in simulated surroundings: which pods it admits, and what it does for them. */

import { describe, expect, test } from 'vitest';
import { testActor } from '../../../engine/actor-test-kit.ts';
import type { EventOccurred } from '../../../protocol/messages/pod-worker.ts';
import type { NodeConfig } from '../../../protocol/node-config.ts';
import { referenceTo } from '../../client-go/event-recorder.ts';
import { kubelet } from './actor.ts';
import { KubeletTest, workerOf } from './testing/kubelet-test.ts';
import {
  address,
  inputOf,
  machine,
  nodeBefore,
  podOf,
  runningContainer,
  sandboxOf,
  sizedPod,
} from './testing/samples.ts';

interface KubeletOptions {
  node?: Partial<NodeConfig>;
  config?: Record<string, unknown>;
  set?: (play: KubeletTest) => void;
}

function createKubelet({ node, config, set }: KubeletOptions = {}) {
  const s = testActor(kubelet, { address, input: inputOf(node, config) });
  return new KubeletTest(s, set);
}

/** Returns a kubelet that has started, with an empty record. */
const running = (options: KubeletOptions = {}) => createKubelet(options).start().forget();

describe('the kubelet', () => {
  test('starts a worker for each pod, in the order of their creation', () => {
    const kubeletTest = running();
    const late = podOf('late', {}, { creationTimestamp: '2026-01-01T00:00:02Z' });
    const early = podOf('early', {}, { creationTimestamp: '2026-01-01T00:00:01Z' });
    kubeletTest.add(late, early);
    expect([...kubeletTest.workers.keys()]).toEqual(['early', 'late']);
    expect(kubeletTest.workers.get('early')).toMatchObject({
      source: 'api',
      network: { status: true },
      place: { node: 'n1', nodeIP: '172.18.0.2', allocatable: { cpuMilli: 4000 } },
    });
    expect(kubeletTest.workers.get('early')?.rejection).toBeUndefined();
  });

  test('refuses pods that do not fit, with an event and Kubernetes’s messages', () => {
    const kubeletTest = running();
    const first = sizedPod('first', { cpu: '3' });
    const second = sizedPod('second', { cpu: '2' });
    kubeletTest.add(first, second);
    const message = "Node didn't have enough resource: cpu, requested: 2000, used: 3000, capacity: 4000";
    expect(kubeletTest.workers.get('second')?.rejection).toEqual({ reason: 'OutOfcpu', message });
    expect(kubeletTest.events).toEqual([`Warning OutOfcpu: ${message}`]);
  });

  test('limits events to 25 in a row for each pod, all its containers included', () => {
    const kubeletTest = running();
    const noisy = podOf('noisy');
    const quiet = podOf('quiet');
    kubeletTest.add(noisy, quiet);
    const occurs = (pod: typeof noisy, container: string, reason: string) => {
      const regarding = referenceTo(pod, `spec.containers{${container}}`);
      const body: EventOccurred['body'] = { regarding, type: 'Normal', reason, message: 'so' };
      kubeletTest.actor.send('event.occurred', body, { from: workerOf(pod) });
    };
    for (let i = 0; i < 20; i++) for (const container of ['web', 'helper']) occurs(noisy, container, `Reason${i}`);
    occurs(quiet, 'web', 'Started');
    kubeletTest.settle();
    expect(kubeletTest.events.filter((event) => event.startsWith('Normal Reason'))).toHaveLength(25);
    expect(kubeletTest.events.at(-1)).toBe('Normal Started: so');
  });

  test('reserves what a pod requests until it is gone from the API, even if it still runs then', () => {
    const kubeletTest = running();
    const first = sizedPod('first', { cpu: '3' });
    kubeletTest.add(first);
    kubeletTest.add(sizedPod('second', { cpu: '2' }));
    expect(kubeletTest.workers.get('second')?.rejection?.reason).toBe('OutOfcpu');
    kubeletTest.deletePod(first);
    expect(kubeletTest.messageTypesTo(first)).toEqual(['pod.vanish']);
    kubeletTest.add(sizedPod('third', { cpu: '2' }));
    expect(kubeletTest.workers.get('third')?.rejection).toBeUndefined();
    kubeletTest.stopPod(first);
    kubeletTest.add(sizedPod('fourth', { cpu: '3' }));
    expect(kubeletTest.workers.get('fourth')?.rejection?.reason).toBe('OutOfcpu');
  });

  test('reserves a pod slot until the pod is gone', () => {
    const kubeletTest = running({ node: { capacity: { ...machine.capacity, pods: '1' } } });
    const first = podOf('first');
    kubeletTest.add(first, podOf('second'));
    expect(kubeletTest.workers.get('second')?.rejection).toEqual({
      reason: 'OutOfpods',
      message: "Node didn't have enough resource: pods, requested: 1, used: 1, capacity: 1",
    });
    kubeletTest.stopPod(first);
    kubeletTest.add(podOf('third'));
    expect(kubeletTest.workers.get('third')?.rejection).toBeUndefined();
  });

  test('reserves nothing for a refused pod', () => {
    const kubeletTest = running();
    kubeletTest.add(sizedPod('huge', { cpu: '5' }), sizedPod('small', { cpu: '4' }));
    expect(kubeletTest.workers.get('huge')?.rejection?.reason).toBe('OutOfcpu');
    expect(kubeletTest.workers.get('small')?.rejection).toBeUndefined();
  });

  test('sends new versions of a pod to its worker', () => {
    const kubeletTest = running();
    const pod = podOf('web');
    kubeletTest.add(pod);
    kubeletTest.sendChanges('pods', {
      type: 'MODIFIED',
      object: { ...pod, metadata: { ...pod.metadata, resourceVersion: '2' } },
    });
    expect(kubeletTest.messageTypesTo(pod)).toEqual(['pod.sync']);
    expect(kubeletTest.workers.size).toBe(1);
  });

  test('starts no worker for a pod that has ended and left nothing on the node', () => {
    const kubeletTest = running();
    kubeletTest.add({ ...podOf('done'), status: { phase: 'Succeeded' } });
    expect(kubeletTest.workers.size).toBe(0);
  });

  test('preempts pods for a critical pod', () => {
    const kubeletTest = running();
    const small = sizedPod('small', { cpu: '1' });
    const large = sizedPod('large', { cpu: '3' });
    kubeletTest.add(small, large);
    kubeletTest.add(sizedPod('critical', { cpu: '2' }, { priority: 2_000_000_000 }));
    expect(kubeletTest.workerMessages).toMatchObject([
      {
        to: workerOf(large),
        type: 'pod.terminate',
        body: {
          status: {
            reason: 'Preempting',
            message: 'Preempted in order to admit critical pod',
            condition: {
              type: 'DisruptionTarget',
              reason: 'TerminationByKubelet',
              message: 'Pod was preempted by Kubelet to accommodate a critical pod.',
            },
          },
        },
      },
    ]);
    expect(kubeletTest.events).toEqual(['Warning Preempting: Preempted in order to admit critical pod']);
  });

  test('lets a critical pod, and all that come after it, wait for one victim after the other', () => {
    const kubeletTest = running();
    const victims = [sizedPod('a', { cpu: '2500m' }), sizedPod('b', { cpu: '1500m' })];
    kubeletTest.add(...victims);
    kubeletTest.add(sizedPod('critical', { cpu: '3' }, { priority: 2_000_000_000 }));
    kubeletTest.add(sizedPod('later', { cpu: '1' }));
    for (const [i, victim] of victims.entries()) {
      expect(kubeletTest.workers.size).toBe(2);
      expect(kubeletTest.workerMessages).toHaveLength(i + 1);
      kubeletTest.stopPod(victim);
    }
    const admitted = [...kubeletTest.workers].filter(([, { rejection }]) => rejection === undefined);
    expect(admitted.map(([name]) => name)).toEqual(['a', 'b', 'critical', 'later']);
  });

  test('starts a critical pod after one and a half grace periods if its victim does not stop', () => {
    const kubeletTest = running();
    kubeletTest.add(sizedPod('large', { cpu: '3' }));
    kubeletTest.add(sizedPod('critical', { cpu: '2' }, { priority: 2_000_000_000 }));
    kubeletTest.advance(44_000);
    expect(kubeletTest.workers.has('critical')).toBe(false);
    kubeletTest.advance(2000);
    expect(kubeletTest.workers.has('critical')).toBe(true);
    expect(kubeletTest.events.at(-1)).toContain('Warning ExceededGracePeriod');
  });

  test('refuses a critical pod if preemption cannot free enough', () => {
    const kubeletTest = running();
    kubeletTest.add(sizedPod('critical', { cpu: '5' }, { priority: 2_000_000_000 }));
    expect(kubeletTest.workers.get('critical')?.rejection).toEqual({
      reason: 'UnexpectedAdmissionError',
      message:
        'Unexpected error while attempting to recover from admission failure: preemption: error finding a set of pods ' +
        'to preempt: no set of running pods found to reclaim resources: [(res: cpu, q: 1000), ]',
    });
  });
});

describe('a kubelet that restarts', () => {
  /** Sets up a runtime with two pods from before the restart. */
  const before = (it: KubeletTest) => {
    it.put('nodes', nodeBefore());
    it.sandboxes = [sandboxOf('kept'), sandboxOf('gone')];
    it.containers = [runningContainer('kept'), runningContainer('gone')];
  };

  test('tells a pod’s worker what already runs', () => {
    const kubeletTest = createKubelet({ set: before });
    kubeletTest.put('pods', podOf('kept'));
    kubeletTest.start();
    expect(kubeletTest.workers.get('kept')).toMatchObject({
      source: 'api',
      sandboxes: [{ sandboxId: 'sandbox-kept' }],
      containers: [{ containerId: 'kept-main', state: 'running' }],
    });
  });

  test('terminates pods that were deleted meanwhile, but only after the pod informer has synced', () => {
    const kubeletTest = createKubelet({ set: before });
    kubeletTest.put('pods', podOf('kept'));
    kubeletTest.settle();
    kubeletTest.sync('nodes');
    kubeletTest.advance(5000);
    expect(kubeletTest.workers.size).toBe(0);
    kubeletTest.sync('pods');
    expect(kubeletTest.workers.get('gone')).toMatchObject({
      source: 'orphan',
      pod: {
        metadata: { name: 'gone', namespace: 'default', uid: 'uid-gone' },
        spec: { containers: [{ name: 'main' }] },
      },
    });
    expect(kubeletTest.workers.get('kept')?.source).toBe('api');
  });

  test('admits no pod before the runtime has listed what runs', () => {
    const kubeletTest = createKubelet({ set: before });
    kubeletTest.runtimeIsUp = false;
    kubeletTest.put('pods', podOf('kept'));
    kubeletTest.start();
    expect(kubeletTest.workers.size).toBe(0);
    kubeletTest.runtimeIsUp = true;
    kubeletTest.advance(12_000);
    expect(kubeletTest.workers.get('kept')?.containers).toHaveLength(1);
  });

  test('starts a worker for a pod that is being deleted, whatever the pod requests', () => {
    const kubeletTest = createKubelet({ set: before });
    const leaving = sizedPod('kept', { cpu: '50' }, {}, { deletionTimestamp: '2026-01-01T00:00:00Z' });
    kubeletTest.put('pods', leaving);
    kubeletTest.start();
    expect(kubeletTest.workers.get('kept')?.rejection).toBeUndefined();
  });
});

describe('the connection to the runtime', () => {
  test('brings changes, which go to the worker of their pod', () => {
    const kubeletTest = running();
    const pod = podOf('web');
    kubeletTest.add(pod);
    kubeletTest.sendRuntimeEvent('container.changed', runningContainer('web'));
    kubeletTest.sendRuntimeEvent('sandbox.changed', sandboxOf('web'));
    expect(kubeletTest.messageTypesTo(pod)).toEqual(['container.changed', 'sandbox.changed']);
  });

  test('brings a sandbox of an unknown pod, which is terminated', () => {
    // It was requested just before its pod ended, and must not run for ever.
    const kubeletTest = running();
    kubeletTest.sendRuntimeEvent('sandbox.changed', sandboxOf('late'));
    expect(kubeletTest.workers.get('late')).toMatchObject({ source: 'orphan', pod: { metadata: { uid: 'uid-late' } } });
  });

  test('fails the pull under way when it breaks, and the next pull starts', () => {
    // The pull must be repeated soon, since all other pulls wait for it.
    const kubeletTest = running();
    const first = podOf('first');
    const second = podOf('second');
    kubeletTest.add(first, second);
    kubeletTest.requestImage(first, 'a:1');
    kubeletTest.requestImage(second, 'b:1');
    kubeletTest.forget();
    kubeletTest.stopRuntime();
    expect(kubeletTest.workerMessages).toMatchObject([
      {
        to: workerOf(first),
        type: 'cri.refused',
        body: { code: 'ErrImagePull', message: 'rpc error: code = Unavailable desc = error reading from server: EOF' },
      },
    ]);
    expect(kubeletTest.pulls.map(({ body }) => body.image)).toEqual(['a:1', 'b:1']);
  });

  test('is followed by a new comparison after it was broken', () => {
    const kubeletTest = running();
    const pod = podOf('web');
    kubeletTest.add(pod);
    kubeletTest.stopRuntime();
    kubeletTest.runtimeIsUp = true;
    kubeletTest.advance(2000);
    expect(kubeletTest.messageTypesTo(pod)).toEqual(['runtime.listed']);
  });

  test('brings the network’s condition, of which waiting pods are notified', () => {
    const kubeletTest = running({
      set: (it) => {
        it.network = { status: false, reason: 'NetworkPluginNotReady', message: 'not yet' };
      },
    });
    const pod = podOf('web');
    kubeletTest.add(pod);
    expect(kubeletTest.workers.get('web')?.network).toMatchObject({ status: false, message: 'not yet' });
    kubeletTest.sendRuntimeEvent('runtime.changed', {
      version: 'containerd://1.7.13',
      network: { status: true, reason: '', message: '' },
    });
    expect(kubeletTest.messageTypesTo(pod)).toEqual(['network.changed']);
  });
});
