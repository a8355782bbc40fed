/** The defaults and the validation of the kinds without a test file of their own. */

import { describe, expect, it } from 'vitest';
import type { KubernetesObject } from '../../objects.ts';
import { encodeBase64 } from '../base64.ts';
import { decodeObject } from '../decoding/decode.ts';
import { formatFieldError } from '../field-errors.ts';
import { apiVersionOf } from '../resources.ts';
import { prepareForFinalize, validateFinalize } from './core/namespace.ts';
import { strategyOf } from './registry.ts';

// biome-ignore lint/suspicious/noExplicitAny: the tests read objects of many kinds.
type Any = any;
function created(resource: string, body: object, metadata: object = {}): KubernetesObject & Any {
  const strategy = strategyOf(resource);
  const { kind } = strategy;
  const namespace = kind.namespaced ? { namespace: 'default' } : {};
  const object = {
    apiVersion: apiVersionOf(kind),
    kind: kind.kind,
    metadata: { name: 'a', ...namespace, resourceVersion: '1', ...metadata },
    ...body,
  };
  return strategy.prepareForCreate(strategy.applyDefaults(object));
}
const errorsOf = (resource: string, body: object, metadata: object = {}) =>
  strategyOf(resource)
    .validateCreate(created(resource, body, metadata))
    .map(formatFieldError);
const changeErrors = (resource: string, body: object, old: object) =>
  strategyOf(resource).validateUpdate(created(resource, body), created(resource, old)).map(formatFieldError);

/** Makes the spec of a quota for the pods that a requirement selects. */
const selected = (requirement: object) => ({
  hard: { pods: '1' },
  scopeSelector: { matchExpressions: [requirement] },
});

describe('a Namespace', () => {
  it('starts as active, with a finalizer and its own name as a label', () => {
    expect(created('namespaces', {})).toMatchObject({
      metadata: { labels: { 'kubernetes.io/metadata.name': 'a' } },
      spec: { finalizers: ['kubernetes'] },
      status: { phase: 'Active' },
    });
  });

  it('loses its finalizers only through the finalize subresource', () => {
    const old = created('namespaces', {});
    const update = { ...old, spec: { finalizers: [] } };
    expect(strategyOf('namespaces').prepareForUpdate(update, old).spec.finalizers).toEqual(['kubernetes']);
    expect(prepareForFinalize(update, old).spec?.finalizers).toEqual([]);
    expect(validateFinalize(prepareForFinalize(update, old), old)).toEqual([]);
    expect(validateFinalize({ ...old, spec: { finalizers: ['mine'] } }, old).map(formatFieldError)).toEqual([
      'spec.finalizers[0]: Invalid value: "mine": name is neither a standard finalizer name nor is it fully qualified',
    ]);
  });

  it('can become Terminating only after its deletion has started', () => {
    const old = created('namespaces', {});
    const ending = { ...old, status: { phase: 'Terminating' } };
    expect(strategyOf('namespaces').validateStatusUpdate(ending, old).map(formatFieldError)).toEqual([
      'status.Phase: Invalid value: "Terminating": may only be \'Active\' if `deletionTimestamp` is empty',
    ]);
  });
});

describe('a Node', () => {
  it('keeps the status it is created with, and by default everything is allocatable', () => {
    const node = created('nodes', { status: { capacity: { cpu: '4' } } });
    expect(node.status).toEqual({ capacity: { cpu: '4' }, allocatable: { cpu: '4' } });
  });

  it('is refused if it is invalid', () => {
    expect(errorsOf('nodes', { spec: { taints: [{ key: 'a', effect: 'Repel' }] } })).toEqual([
      'metadata.taints[0].effect: Unsupported value: "Repel": supported values: "NoSchedule", "PreferNoSchedule", "NoExecute"',
    ]);
    expect(errorsOf('nodes', { status: { capacity: { pods: '1.5' } } })).toContain(
      'status.capacity.pods: Invalid value: "1500m": must be an integer',
    );
    expect(
      changeErrors('nodes', { spec: { podCIDRs: ['10.0.1.0/24'] } }, { spec: { podCIDRs: ['10.0.0.0/24'] } }),
    ).toEqual(['spec.podCIDRs: Forbidden: node updates may not change podCIDR except from "" to valid']);
  });
});

describe('Endpoints', () => {
  it('are refused if they are invalid', () => {
    expect(errorsOf('endpoints', { subsets: [{ ports: [{ port: 80 }] }] })).toEqual([
      'subsets[0]: Required value: must specify `addresses` or `notReadyAddresses`',
    ]);
    expect(errorsOf('endpoints', { subsets: [{ addresses: [{ ip: '127.0.0.1' }], ports: [{ port: 80 }] }] })).toEqual([
      'subsets[0].addresses[0].ip: Invalid value: "127.0.0.1": may not be in the loopback range (127.0.0.0/8, ::1/128)',
    ]);
    expect(errorsOf('endpoints', { subsets: [{ addresses: [{ ip: '10.0.0.1' }], ports: [{ port: 80 }] }] })).toEqual(
      [],
    );
  });
});

describe('ConfigMaps and Secrets', () => {
  it('are refused if they are invalid', () => {
    expect(errorsOf('configmaps', { data: { 'a/b': 'x' } })).toEqual([
      "data[a/b]: Invalid value: \"a/b\": a valid config key must consist of alphanumeric characters, '-', '_' or '.' (e.g. 'key.name',  or 'KEY_NAME',  or 'key-name', regex used for validation is '[-._a-zA-Z0-9]+')",
    ]);
    expect(errorsOf('configmaps', { data: { a: 'x' }, binaryData: { a: '' } })).toEqual([
      'data[a]: Invalid value: "a": duplicate of key present in binaryData',
    ]);
    expect(errorsOf('configmaps', { data: { a: 'x'.repeat(1024 * 1024 + 1) } })).toEqual([
      '<nil>: Too long: may not be more than 1048576 bytes',
    ]);
    expect(errorsOf('secrets', { type: 'kubernetes.io/tls', data: { 'tls.crt': '' } })).toEqual([
      'data[tls.key]: Required value',
    ]);
    expect(errorsOf('secrets', { type: 'kubernetes.io/basic-auth', data: { username: '' } })).toEqual([]);
  });

  it('accept text in place of base64', () => {
    const secret = created('secrets', { stringData: { user: 'Ünal', empty: '' }, data: { old: 'eA==' } });
    expect(secret).toMatchObject({ type: 'Opaque', data: { user: 'w5xuYWw=', empty: '', old: 'eA==' } });
    expect(secret).not.toHaveProperty('stringData');
    for (const text of ['', 'a', 'ab', 'abc', 'ü€😀'])
      expect(encodeBase64(text)).toBe(Buffer.from(text).toString('base64'));
  });

  it('do not change once they are immutable', () => {
    expect(changeErrors('configmaps', { data: { a: '2' } }, { data: { a: '1' }, immutable: true })).toEqual([
      'immutable: Forbidden: field is immutable when `immutable` is set',
      'data: Forbidden: field is immutable when `immutable` is set',
    ]);
    expect(changeErrors('secrets', { type: 'b' }, { type: 'a' })).toEqual([
      'type: Invalid value: "b": field is immutable',
    ]);
  });
});

describe('the rules of Events and Leases', () => {
  it('require that an Event is in the namespace of its object', () => {
    expect(errorsOf('events', { involvedObject: { namespace: 'other' } })).toEqual([
      'involvedObject.namespace: Invalid value: "other": does not match event.namespace',
    ]);
    expect(errorsOf('events', { involvedObject: { kind: 'Node', name: 'n1' } })).toEqual([]);
    expect(errorsOf('events', { involvedObject: { kind: 'Node' } }, { namespace: 'other' })).toHaveLength(1);
  });

  it('require a positive duration for a Lease', () => {
    expect(errorsOf('leases.coordination.k8s.io', { spec: { leaseDurationSeconds: 0, leaseTransitions: -1 } })).toEqual(
      [
        'spec.leaseDurationSeconds: Invalid value: 0: must be greater than 0',
        'spec.leaseTransitions: Invalid value: -1: must be greater than or equal to 0',
      ],
    );
    expect(strategyOf('leases.coordination.k8s.io').allowsUnconditionalUpdate).toBe(false);
  });
});

describe('the limits of a namespace', () => {
  it.each([
    [
      { scopes: ['BestEffort'], hard: { pods: '1', cpu: '1' } },
      ['spec.scopes: Invalid value: ["BestEffort"]: unsupported scope applied to resource'],
    ],
    // What is counted as `count/...` is in no scope, and no scope forbids it.
    [{ scopes: ['BestEffort'], hard: { pods: '1', 'count/deployments.apps': '1' } }, []],
    [
      selected({ scopeName: 'Terminating', operator: 'In' }),
      [
        'spec.scopeSelector.matchExpressions.operator: Invalid value: "In": must be \'Exists\' when scope is any of ResourceQuotaScopeTerminating, ResourceQuotaScopeNotTerminating, ResourceQuotaScopeBestEffort, ResourceQuotaScopeNotBestEffort or ResourceQuotaScopeCrossNamespacePodAffinity',
        "spec.scopeSelector.matchExpressions.values: Required value: must be at least one value when `operator` is 'In' or 'NotIn' for scope selector",
      ],
    ],
    [
      selected({ scopeName: 'PriorityClass', operator: 'Exists', values: ['high'] }),
      [
        "spec.scopeSelector.matchExpressions.values: Invalid value: [\"high\"]: must be no value when `operator` is 'Exist' or 'DoesNotExist' for scope selector",
      ],
    ],
    [
      selected({ scopeName: 'Fast', operator: 'Exists' }),
      ['spec.scopeSelector.matchExpressions.scopeName: Invalid value: "Fast": unsupported scope'],
    ],
    [selected({ scopeName: 'PriorityClass', operator: 'In', values: ['high'] }), []],
    [
      {
        hard: { pods: '1' },
        scopeSelector: {
          matchExpressions: [
            { scopeName: 'BestEffort', operator: 'Exists' },
            { scopeName: 'NotBestEffort', operator: 'Exists' },
          ],
        },
      },
      ['spec.scopeSelector.matchExpressions: Invalid value: null: conflicting scopes'],
    ],
    [
      { scopes: ['Terminating', 'NotTerminating'], hard: {} },
      ['spec.scopes: Invalid value: ["Terminating","NotTerminating"]: conflicting scopes'],
    ],
    [{ scopes: ['VolumeAttributesClass'], hard: { persistentvolumeclaims: '1', 'requests.storage': '1Gi' } }, []],
    [
      { scopes: ['VolumeAttributesClass'], hard: { pods: '1' } },
      ['spec.scopes: Invalid value: ["VolumeAttributesClass"]: unsupported scope applied to resource'],
    ],
    [
      {
        ...selected({ scopeName: 'VolumeAttributesClass', operator: 'DoesNotExist' }),
        hard: { 'requests.storage': '1' },
      },
      [],
    ],
  ])('accept only scopes that can count what a quota names: %j', (spec, errors) => {
    expect(errorsOf('resourcequotas', { spec })).toEqual(errors);
  });

  it('accept only known resource names in a quota', () => {
    expect(errorsOf('resourcequotas', { spec: { hard: { pods: '1.5', gold: '1' } } })).toEqual([
      'spec.hard[pods]: Invalid value: "1500m": must be an integer',
      'spec.hard[gold]: Invalid value: "gold": must be a standard resource type or fully qualified',
      'spec.hard[gold]: Invalid value: "gold": must be a standard resource for quota',
    ]);
    expect(errorsOf('resourcequotas', { spec: { hard: { 'requests.cpu': '1', 'count/pods': '3' } } })).toEqual([]);
  });

  it('must be consistent in a LimitRange, and one bound is the default of the next', () => {
    const range = created('limitranges', {
      spec: { limits: [{ type: 'Container', max: { cpu: '2' }, min: { memory: '1Mi' } }] },
    });
    expect(range.spec.limits[0]).toMatchObject({ default: { cpu: '2' }, defaultRequest: { cpu: '2', memory: '1Mi' } });
    expect(
      errorsOf('limitranges', { spec: { limits: [{ type: 'Pod', max: { cpu: '1' }, min: { cpu: '2' } }] } }),
    ).toEqual(['spec.limits[0].min[cpu]: Invalid value: "2": min value 2 is greater than max value 1']);
  });

  it('must have a possible ratio in a LimitRange, and equal defaults of what cannot be shared', () => {
    const gpu = 'example.com/gpu';
    const ratio = { max: { cpu: '2' }, min: { cpu: '1' }, maxLimitRequestRatio: { cpu: '3' } };
    const limits = [{ type: 'Container', ...ratio, default: { [gpu]: '2' }, defaultRequest: { [gpu]: '1' } }];
    expect(errorsOf('limitranges', { spec: { limits } })).toEqual([
      'spec.limits[0].maxLimitRequestRatio[cpu]: Invalid value: "3": ratio 3 is greater than max/min = 2.000000',
      `spec.limits[0].defaultRequest[${gpu}]: Invalid value: "1": default value 2 must equal to defaultRequest value 1 in ${gpu}`,
    ]);
    const reversed = [{ type: 'Container', max: { cpu: '1' }, default: { cpu: '2' } }];
    expect(errorsOf('limitranges', { spec: { limits: reversed } })).toContain(
      'spec.limits[0].default[cpu]: Invalid value: "1": default value 2 is greater than max value 1',
    );
  });
});

describe('the validation of storage', () => {
  it('requires a size and an access mode in a claim', () => {
    expect(errorsOf('persistentvolumeclaims', { spec: {} })).toEqual([
      'spec.accessModes: Required value: at least 1 access mode is required',
      'spec.resources[storage]: Required value',
    ]);
    const claim = (storage: string) => ({
      spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage } } },
    });
    expect(created('persistentvolumeclaims', claim('1Gi'))).toMatchObject({
      spec: { volumeMode: 'Filesystem' },
      status: { phase: 'Pending' },
    });
    expect(changeErrors('persistentvolumeclaims', claim('1Gi'), claim('2Gi'))).toEqual([
      'spec: Forbidden: spec is immutable after creation except resources.requests and volumeAttributesClassName for bound claims',
    ]);
  });

  it('names the source of a claim in both fields, and drops one in another namespace', () => {
    const from = (source: object) => created('persistentvolumeclaims', { spec: source }).spec;
    const claim = { kind: 'PersistentVolumeClaim', name: 'old' };
    const other = { kind: 'Backup', apiGroup: 'x.io', name: 'b' };
    expect(from({ dataSource: claim })).toMatchObject({ dataSource: claim, dataSourceRef: claim });
    expect(from({ dataSourceRef: other })).toMatchObject({ dataSource: other, dataSourceRef: other });
    expect(from({ dataSource: other })).toEqual({ volumeMode: 'Filesystem' });
    expect(from({ dataSourceRef: { ...claim, namespace: 'b' } })).toEqual({ volumeMode: 'Filesystem' });
  });

  it('lets a bound claim change its size and its attributes, but not shrink to the size of its volume', () => {
    const claim = (storage: string, more: object = {}) => {
      const spec = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage } }, ...more };
      const status = { phase: 'Bound', capacity: { storage: '1Gi' } };
      return { ...created('persistentvolumeclaims', { spec }), status };
    };
    const change = (to: KubernetesObject, from = claim('3Gi')) =>
      strategyOf('persistentvolumeclaims').validateUpdate(to, from).map(formatFieldError);
    expect(change(claim('2Gi', { volumeAttributesClassName: 'fast' }))).toEqual([]);
    expect(change(claim('1Gi'))).toEqual([
      'spec.resources.requests.storage: Forbidden: field can not be less than status.capacity',
    ]);
    const fast = claim('3Gi', { volumeAttributesClassName: 'fast' });
    expect(change(claim('3Gi'), fast)).toEqual([]);
    const applied = { ...fast, status: { ...fast.status, currentVolumeAttributesClassName: 'fast' } };
    expect(change(claim('3Gi'), applied)).toEqual([
      'spec.volumeAttributesClassName: Forbidden: update to nil is forbidden when status.currentVolumeAttributesClassName is not nil',
    ]);
  });

  it('requires a source in a volume', () => {
    expect(
      errorsOf('persistentvolumes', { spec: { accessModes: ['ReadWriteOnce'], capacity: { storage: '1Gi' } } }),
    ).toEqual(['spec: Required value: must specify a volume type']);
  });
});

describe('the rules of priorities, budgets and templates', () => {
  it('reserve the highest priorities for the system', () => {
    expect(errorsOf('priorityclasses.scheduling.k8s.io', { value: 2_000_000_000 })).toEqual([
      'value: Forbidden: maximum allowed value of a user defined priority is 1000000000',
    ]);
    expect(
      errorsOf('priorityclasses.scheduling.k8s.io', { value: 2_000_000_000 }, { name: 'system-cluster-critical' }),
    ).toEqual([]);
    expect(changeErrors('priorityclasses.scheduling.k8s.io', { value: 2 }, { value: 1 })).toEqual([
      'value: Forbidden: may not be changed in an update.',
    ]);
  });

  it('allow only one of minAvailable and maxUnavailable in a budget', () => {
    const [error] = errorsOf('poddisruptionbudgets.policy', { spec: { minAvailable: 1, maxUnavailable: 1 } });
    expect(error).toContain('minAvailable and maxUnavailable cannot be both set');
    expect(errorsOf('poddisruptionbudgets.policy', { spec: { minAvailable: '50%' } })).toEqual([]);
  });

  it('name the metadata of a budget only when its spec is valid', () => {
    const labels = { 'a b': '' };
    const fieldsOf = (spec: object) =>
      strategyOf('poddisruptionbudgets.policy')
        .validateCreate(created('poddisruptionbudgets.policy', { spec }, { labels }))
        .map(({ field }) => field);
    expect(fieldsOf({ minAvailable: -1 })).toEqual(['spec.minAvailable']);
    expect(fieldsOf({ minAvailable: 1 })).toEqual(['metadata.labels']);
  });

  it('require whole conditions in the status of a budget, and count from 0', () => {
    const strategy = strategyOf('poddisruptionbudgets.policy');
    const old = created('poddisruptionbudgets.policy', {});
    const update = { ...old, status: { expectedPods: 2, conditions: [{ type: 'A', status: 'True' }] } };
    const prepared = strategy.prepareForStatusUpdate(update, old);
    expect(prepared.status).toMatchObject({
      currentHealthy: 0,
      desiredHealthy: 0,
      disruptionsAllowed: 0,
      expectedPods: 2,
    });
    expect(strategy.validateStatusUpdate(prepared, old).map(formatFieldError)).toEqual([
      'status.conditions[0].lastTransitionTime: Required value',
      'status.conditions[0].reason: Required value',
    ]);
  });

  it('refuse an autoscaler that may scale by no policy', () => {
    const scaleTargetRef = { apiVersion: 'apps/v1', kind: 'Deployment', name: 'web' };
    const spec = { scaleTargetRef, maxReplicas: 3, behavior: { scaleDown: { policies: [] } } };
    const sent = { apiVersion: 'autoscaling/v2', kind: 'HorizontalPodAutoscaler', spec };
    expect(errorsOf('horizontalpodautoscalers.autoscaling', decodeObject(sent).object)).toEqual([
      'spec.behavior.scaleDown.policies: Required value: must specify at least one Policy',
    ]);
  });

  it('validate a template in the same way as a pod', () => {
    expect(errorsOf('podtemplates', { template: { spec: { containers: [] } } })).toEqual([
      'template.spec.containers: Required value',
    ]);
  });
});
