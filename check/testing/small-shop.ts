/** A small, well-built application for tests, whose parts can be weakened one by one. */

import { withField } from '../../cluster/manifests/field-values.ts';
import { readLocated } from '../../cluster/manifests/manifests.ts';
import { TrialPlayer } from '../../lab/runs/trial/trial-player.ts';
import type { Application, AppWorkload, ServiceCall } from '../../story/application/application.ts';
import { textOf } from '../../story/application/testing/small-applications.ts';
import { throwMistakes } from '../../story/parse-story.ts';
import { type CheckInput, checkApplication } from '../check-application.ts';
import type { CheckReport } from '../report/check-report.ts';
import { read } from '../sources/testing/small-files.ts';

/** A workload with its Service and budget. */
export interface ShopPart {
  readonly name: string;
  readonly kind?: string;
  /** Fields of the workload's object by path; `container.` and `pod.` stand for the long ones. `null` removes one. */
  readonly set?: Readonly<Record<string, unknown>>;
  /** The fields of its budget; null for none. */
  readonly budget?: object | null;
  readonly service?: object;
  readonly facts?: Partial<AppWorkload>;
  /** How its caller, the part before it, calls it. */
  readonly call?: Partial<ServiceCall>;
}

const origin = { source: 'team', detail: 'a test' } as const;

function objectsOf({
  name,
  kind = 'Deployment',
  set = {},
  budget = { maxUnavailable: 1 },
  service,
}: ShopPart): object[] {
  const labels = { app: name };
  const container = {
    name,
    image: `example.com/${name}:1`,
    ports: [{ containerPort: 8080 }],
    readinessProbe: { httpGet: { path: '/ready', port: 8080 }, periodSeconds: 2 },
    lifecycle: { preStop: { sleep: { seconds: 5 } } },
  };
  const template = { metadata: { labels }, spec: { containers: [container] } };
  const spec = { replicas: 2, selector: { matchLabels: labels }, template };
  const workload = Object.entries(set).reduce(
    (object, [field, value]) => {
      const path = field.replace(/^container\./, 'pod.containers.0.').replace(/^pod\./, 'spec.template.spec.');
      return withField(
        object,
        path.split('.').map((step) => (/^\d+$/.test(step) ? Number(step) : step)),
        value,
      );
    },
    { apiVersion: 'apps/v1', kind, metadata: { name }, spec },
  );
  const ports = [{ port: 80, targetPort: 8080 }];
  const policy = { apiVersion: 'policy/v1', kind: 'PodDisruptionBudget', metadata: { name } };
  return [
    workload,
    { apiVersion: 'v1', kind: 'Service', metadata: { name }, spec: { selector: labels, ports, ...service } },
    ...(budget === null ? [] : [{ ...policy, spec: { ...budget, selector: { matchLabels: labels } } }]),
  ];
}

/** Returns the input of a check for parts that call each other in a row. Clients enter at the first. */
export function shopOf(
  parts: readonly ShopPart[],
  more: readonly object[] = [],
): Pick<CheckInput, 'manifests' | 'application'> {
  const position = { file: 'shop.yaml', line: 1 };
  const objects = [...parts.flatMap(objectsOf), ...more];
  const { manifests } = readLocated(objects.map((value) => ({ value, position, locate: () => position })));
  const named = (kind: string, name: string) => ({ name, object: { kind, namespace: 'default', name } });
  const application: Application = {
    entries: parts.slice(0, 1).map(({ name, call }) => ({ service: name, port: 80, origin, ...call })),
    workloads: parts.map(({ name, kind = 'Deployment', facts }) => ({
      ...named(kind, name),
      container: name,
      role: 'server',
      ...facts,
    })),
    services: parts.map(({ name }) => ({ ...named('Service', name), workloads: [name] })),
    calls: parts.slice(1).map(({ name, call }, i) => ({
      from: parts[i]?.name ?? '',
      to: name,
      port: 80,
      protocol: 'http',
      need: 'required',
      origin,
      ...call,
    })),
  };
  return { manifests, application };
}

/** Checks an application in this process. */
export function checkHere(
  input: Pick<CheckInput, 'manifests' | 'application'> & Partial<CheckInput>,
): Promise<CheckReport> {
  const player = new TrialPlayer();
  return checkApplication({ triesFixes: true, play: async (job, seed) => player.play(job, seed), ...input });
}

/** Returns the input of a check for parts that are learnt from their manifests. Objects of other kinds are not played. */
export function learntShopOf(parts: readonly ShopPart[], more: readonly object[] = []): ReturnType<typeof shopOf> {
  const text = textOf(parts.flatMap(objectsOf), ...more);
  const { manifests, application, mistakes } = read({ 'shop.yaml': text });
  throwMistakes(mistakes);
  return { manifests, application };
}

/** Returns an object with a name and further fields. */
export function objectOf(apiVersion: string, kind: string, name: string, fields: object = {}): object {
  return { apiVersion, kind, metadata: { name }, ...fields };
}

/** The fields of a part that mounts the claim `data`. */
export const withDisk = {
  'pod.volumes': [{ name: 'data', persistentVolumeClaim: { claimName: 'data' } }],
  'container.volumeMounts': [{ name: 'data', mountPath: '/data' }],
};

/** Returns the claim `data`. */
export function claimOf(spec: object = {}): object {
  const usual = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } };
  return objectOf('v1', 'PersistentVolumeClaim', 'data', { spec: { ...usual, ...spec } });
}

/** Returns an Ingress to a port of a Service. */
export function ingressTo(name: string, port: object = { number: 80 }, annotations: object = {}): object {
  const spec = { defaultBackend: { service: { name, port } } };
  return objectOf('networking.k8s.io/v1', 'Ingress', name, { metadata: { name, annotations }, spec });
}
