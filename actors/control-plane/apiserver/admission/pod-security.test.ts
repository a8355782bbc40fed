import { beforeEach, describe, expect, it } from 'vitest';
import { Engine } from '../../../../engine/engine.ts';
import { etcd } from '../../etcd/actor.ts';
import { apiserver } from '../actor.ts';
import { pod, TestApiServers } from '../testing/test-api-servers.ts';

let world: TestApiServers;
beforeEach(() => {
  world = new TestApiServers(new Engine({ seed: 1, definitions: [etcd, apiserver], freezeMessages: true }));
});

const createNamespace = (labels: Record<string, string>) => {
  const named = Object.entries(labels).map(([mode, value]) => [`pod-security.kubernetes.io/${mode}`, value]);
  const metadata = { name: 'safe', labels: Object.fromEntries(named) };
  world.expectSuccess('object.create', {
    resource: 'namespaces',
    object: { apiVersion: 'v1', kind: 'Namespace', metadata },
  });
  world.settle();
};
const podInSafe = (spec: object = {}) => ({ ...pod('web', { spec }), metadata: { name: 'web', namespace: 'safe' } });
const creation = (object: object, resource = 'pods') => ({ resource, namespace: 'safe', object });
const strict = {
  allowPrivilegeEscalation: false,
  capabilities: { drop: ['ALL'] },
  runAsNonRoot: true,
  seccompProfile: { type: 'RuntimeDefault' },
};

describe('a namespace that enforces', () => {
  it('restricted refuses an ordinary pod, and lists all fields that must be set', () => {
    createNamespace({ enforce: 'restricted' });
    expect(world.expectRefusal('object.create', creation(podInSafe()))).toMatchObject({
      code: 403,
      message:
        'pods "web" is forbidden: violates PodSecurity "restricted:latest": allowPrivilegeEscalation != false (container "main" must set securityContext.allowPrivilegeEscalation=false), unrestricted capabilities (container "main" must set securityContext.capabilities.drop=["ALL"]), runAsNonRoot != true (pod or container "main" must set securityContext.runAsNonRoot=true), seccompProfile (pod or container "main" must set securityContext.seccompProfile.type to "RuntimeDefault" or "Localhost")',
    });
    const containers = [{ name: 'main', image: 'nginx', securityContext: strict }];
    expect(world.expectSuccess('object.create', creation(podInSafe({ containers }))).code).toBe(201);
  });

  it('baseline refuses a pod with access to its host', () => {
    createNamespace({ enforce: 'baseline', 'enforce-version': 'v1.30' });
    const containers = [
      {
        name: 'main',
        image: 'nginx',
        ports: [{ containerPort: 80, hostPort: 80 }],
        securityContext: { privileged: true, capabilities: { add: ['NET_ADMIN'] } },
      },
    ];
    const spec = { hostNetwork: true, volumes: [{ name: 'host', hostPath: { path: '/' } }], containers };
    expect(world.expectRefusal('object.create', creation(podInSafe(spec))).message).toBe(
      'pods "web" is forbidden: violates PodSecurity "baseline:v1.30": non-default capabilities (container "main" must not include "NET_ADMIN" in securityContext.capabilities.add), host namespaces (hostNetwork=true), hostPath volumes (volume "host"), hostPort (container "main" uses hostPort 80), privileged (container "main" must not set securityContext.privileged=true)',
    );
    expect(world.expectSuccess('object.create', creation(podInSafe())).code).toBe(201);
  });

  it.each([
    ['latest', true],
    ['v1.33', false],
  ])('baseline:%s refuses a probe of another host: %s', (version, isRefused) => {
    createNamespace({ enforce: 'baseline', 'enforce-version': version });
    const containers = [{ name: 'main', image: 'nginx', livenessProbe: { tcpSocket: { host: 'db', port: 80 } } }];
    const call = creation(podInSafe({ containers }));
    if (!isRefused) expect(world.expectSuccess('object.create', call).code).toBe(201);
    else
      expect(world.expectRefusal('object.create', call).message).toContain(
        'probe or lifecycle host (container "main" uses probe or lifecycle host "db")',
      );
  });

  it.each([
    ['restricted', 'latest', { runAsUser: 0, runAsNonRoot: false }, ''],
    ['restricted', 'v1.34', { runAsUser: 0 }, 'runAsUser=0'],
    ['restricted', 'latest', { procMount: 'Unmasked' }, 'procMount'],
    ['baseline', 'latest', { procMount: 'Unmasked' }, ''],
  ])('%s:%s judges %j in a user namespace', (enforce, version, context, reason) => {
    createNamespace({ enforce, 'enforce-version': version });
    const containers = [{ name: 'main', image: 'nginx', securityContext: { ...strict, ...context } }];
    const call = creation(podInSafe({ containers, hostUsers: false }));
    if (reason === '') expect(world.expectSuccess('object.create', call).code).toBe(201);
    else expect(world.expectRefusal('object.create', call).message).toContain(reason);
  });

  it('warns about a controller whose pods it would refuse, when it is created and when it is changed', () => {
    createNamespace({ enforce: 'baseline' });
    const template = (hostPID: boolean) => ({
      metadata: { labels: { app: 'x' } },
      spec: { hostPID, containers: [{ name: 'main', image: 'nginx' }] },
    });
    const object = {
      apiVersion: 'v1',
      kind: 'ReplicationController',
      metadata: { name: 'rc', namespace: 'safe' },
      spec: { selector: { app: 'x' }, template: template(false) },
    };
    const resource = 'replicationcontrollers';
    expect(world.expectSuccess('object.create', creation(object, resource)).warnings).toBeUndefined();
    const patch = { spec: { template: template(true) } };
    const changed = world.expectSuccess('object.patch', {
      resource,
      namespace: 'safe',
      name: 'rc',
      patchType: 'merge',
      patch,
    });
    expect(changed.warnings).toEqual(['would violate PodSecurity "baseline:latest": host namespaces (hostPID=true)']);
  });
});

describe('the labels of a namespace', () => {
  const patch = (value: string) => ({
    resource: 'namespaces',
    name: 'safe',
    patchType: 'merge',
    patch: { metadata: { labels: { 'pod-security.kubernetes.io/enforce': value } } },
  });

  it('must have valid values', () => {
    createNamespace({});
    expect(world.expectRefusal('object.patch', patch('strict')).message).toBe(
      'Namespace "safe" is invalid: metadata.labels[pod-security.kubernetes.io/enforce]: Invalid value: "strict": must be one of privileged, baseline, restricted',
    );
  });

  it('return a warning about existing pods that violate a new level', () => {
    createNamespace({});
    for (const name of ['a', 'b']) {
      world.expectSuccess(
        'object.create',
        creation({ ...podInSafe({ hostPID: true }), metadata: { name, namespace: 'safe' } }),
      );
    }
    world.settle();
    expect(world.expectSuccess('object.patch', patch('baseline')).warnings).toEqual([
      'existing pods in namespace "safe" violate the new PodSecurity enforce level "baseline:latest"',
      'a (and 1 other pod): host namespaces',
    ]);
    expect(world.expectSuccess('object.patch', patch('privileged')).warnings).toBeUndefined();
  });
});

it('admits every pod if the namespace only warns', () => {
  createNamespace({ warn: 'restricted' });
  const { code, warnings } = world.expectSuccess('object.create', creation(podInSafe()));
  expect(code).toBe(201);
  expect(warnings).toEqual([expect.stringMatching(/^would violate PodSecurity "restricted:latest": allowPriv/)]);
});

it('admits every pod if the namespace has no such labels', () => {
  expect(
    world.expectSuccess('object.create', { resource: 'pods', namespace: 'default', object: pod('a') }).warnings,
  ).toBeUndefined();
});
