/** The subresource pods/resize changes CPU and memory, and nothing else. */

import { describe, expect, it } from 'vitest';
import type { Pod } from '../../../../objects.ts';
import { formatFieldError } from '../../../field-errors.ts';
import { podKind } from './pod.ts';
import { prepareResize, validateResize } from './pod-resize.ts';

function podWith(cpu: string, more: Record<string, unknown> = {}): Pod {
  const resources = { requests: { cpu, memory: '64Mi' }, limits: { memory: '128Mi' } };
  const pod = {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: {
      name: 'web',
      namespace: 'default',
      uid: 'a',
      resourceVersion: '1',
      creationTimestamp: '2026-01-01T00:00:00Z',
    },
    spec: { containers: [{ name: 'app', image: 'web:1', resources, ...more }] },
  } as Pod;
  return podKind.strategy.prepareForCreate(podKind.strategy.applyDefaults(pod));
}

const resize = (pod: Pod, old: Pod) => {
  const prepared = prepareResize(pod, old);
  return { prepared, errors: validateResize(prepared, old).map(formatFieldError) };
};

describe('a resize', () => {
  it('changes the requests, and counts as a change of the spec', () => {
    const { prepared, errors } = resize(podWith('2', { image: 'other:1' }), podWith('1'));
    expect(errors).toEqual([]);
    expect(prepared.spec.containers[0]).toMatchObject({ image: 'web:1', resources: { requests: { cpu: '2' } } });
    expect(prepared.metadata.generation).toBe(2);
  });

  it('may change an init container, but not remove a limit of the pod', () => {
    const withInit = (cpu: string, limits: Record<string, string>): Pod => {
      const pod = podWith('1');
      const initContainers = podWith(cpu, { name: 'setup' }).spec.containers;
      return { ...pod, spec: { ...pod.spec, initContainers, resources: { requests: { cpu: '2' }, limits } } };
    };
    const old = withInit('1', { cpu: '4' });
    expect(resize(withInit('2', { cpu: '4' }), old).errors).toEqual([]);
    expect(resize(withInit('1', {}), old).errors).toEqual([
      'spec.resources.limits: Forbidden: pod-level resource limits cannot be removed',
    ]);
  });

  it('may not remove a limit, change the QoS class or add a container', () => {
    const bare = podWith('1', { resources: { requests: { cpu: '1', memory: '64Mi' } } });
    expect(resize(bare, podWith('1')).errors).toEqual([
      'spec.containers[0].resources.limits: Forbidden: resource limits cannot be removed',
    ]);
    const guaranteed = podWith('1', { resources: { limits: { cpu: '1', memory: '64Mi' } } });
    expect(resize(guaranteed, podWith('1')).errors[0]).toContain('Pod QOS Class may not change');
    const more = podWith('1');
    more.spec.containers.push({ ...podWith('1').spec.containers[0], name: 'second' } as never);
    expect(resize(more, podWith('1')).errors).toContain(
      'spec.containers: Forbidden: containers may not be added or removed on resize',
    );
  });
});
