/** Pods can have resources for all of their containers, and a hostname of several labels. */

import { describe, expect, it } from 'vitest';
import type { Pod, PodSpec } from '../../../../objects.ts';
import { decodeObject } from '../../../decoding/decode.ts';
import { formatFieldError } from '../../../field-errors.ts';
import { podKind } from './pod.ts';

function created(spec: Partial<PodSpec>): Pod {
  const container = { name: 'app', image: 'web:1', resources: { requests: { cpu: '400m' } } };
  const pod = {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name: 'web', namespace: 'default', uid: 'a', creationTimestamp: '2026-01-01T00:00:00Z' },
    spec: { containers: [container, { ...container, name: 'side' }], ...spec },
  } as Pod;
  return podKind.strategy.prepareForCreate(podKind.strategy.applyDefaults(decodeObject(pod).object));
}
const errorsOf = (spec: Partial<PodSpec>) => podKind.strategy.validateCreate(created(spec)).map(formatFieldError);

describe('the resources of a pod', () => {
  it('request what the containers request, or else the limit', () => {
    const { resources } = created({ resources: { limits: { cpu: '1', memory: '1Gi' } } }).spec;
    expect(resources?.requests).toEqual({ cpu: '800m', memory: '1Gi' });
  });

  it('have room for the containers, and only for what they can share', () => {
    expect(errorsOf({ resources: { requests: { cpu: '500m' } } })).toEqual([
      'spec.resources.requests[cpu]: Invalid value: "500m": must be greater than or equal to aggregate container requests of 800m',
    ]);
    expect(errorsOf({ resources: { limits: { 'ephemeral-storage': '1Gi' } } })).toEqual([
      'spec.resources.limits[ephemeral-storage]: Unsupported value: "ephemeral-storage": supported values: "cpu", "hugepages-", "memory"',
    ]);
  });
});

describe('newer fields of a pod', () => {
  it('are checked: a projected token needs a service account, and each source has one type', () => {
    const token = { serviceAccountToken: { path: 'token' } };
    const withSources = (...sources: object[]) => ({ volumes: [{ name: 'all', projected: { sources } }] });
    const at = 'spec.volumes[0].projected.sources[0]';
    expect(errorsOf({ ...withSources(token), serviceAccountName: 'web' })).toEqual([]);
    expect(errorsOf(withSources({ ...token, configMap: {} }))).toEqual([
      `${at}.configMap.name: Required value`,
      `${at}: Forbidden: may not specify more than 1 volume type per source`,
      `${at}.serviceAccountToken: Forbidden: must not be specified when serviceAccountName is not set`,
    ]);
  });

  it('are checked: hostnameOverride and image volumes', () => {
    const volumes = [{ name: 'data', image: { reference: 'data:latest' } }];
    const pod = created({ hostnameOverride: 'web.example.com', volumes });
    expect(podKind.strategy.validateCreate(pod)).toEqual([]);
    expect(pod.spec.volumes?.[0]?.image?.pullPolicy).toBe('Always');
    expect(errorsOf({ hostnameOverride: 'Web', volumes: [{ name: 'data', image: {} }] })).toEqual([
      expect.stringContaining('spec.hostnameOverride: Invalid value: "Web"'),
      'spec.volumes[0].image.reference: Required value',
    ]);
  });

  it('are dropped if their feature gate is off by default', () => {
    const spec = created({ schedulingGroup: { podGroupName: 'a' } }).spec;
    expect(spec).not.toHaveProperty('schedulingGroup');
  });
});
