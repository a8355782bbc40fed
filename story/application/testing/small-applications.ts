/** Small applications in memory, for tests. */

import { readManifestText } from '../../../cluster/manifests/manifests.ts';
import type { Application } from '../application.ts';
import { learnApplication } from '../learn/learn-application.ts';
import type { ApplicationSources } from '../learn/sources.ts';

/** How a workload of a test differs from a plain server. */
export interface Shape {
  readonly image?: string;
  /** The port of its Service; 0 for no Service. */
  readonly port?: number;
  readonly type?: string;
  readonly namespace?: string;
  readonly env?: Readonly<Record<string, string>>;
  readonly container?: object;
  readonly pod?: object;
}

/** Returns a Deployment and its Service. */
export function workload(name: string, shape: Shape = {}): object[] {
  const { image = `example.com/${name}`, port = 80, type, namespace, env = {}, container, pod } = shape;
  const metadata = { name, namespace };
  const labels = { app: name };
  const variables = Object.entries(env).map(([name, value]) => ({ name, value }));
  const ports = port === 0 ? [] : [{ containerPort: port }];
  const spec = { containers: [{ name, image, ports, env: variables, ...container }], ...pod };
  const template = { metadata: { labels }, spec };
  return [
    { apiVersion: 'apps/v1', kind: 'Deployment', metadata, spec: { selector: { matchLabels: labels }, template } },
    ...(port === 0
      ? []
      : [{ apiVersion: 'v1', kind: 'Service', metadata, spec: { type, selector: labels, ports: [{ port }] } }]),
  ];
}

/** Returns a ConfigMap. */
export function configMap(name: string, data: object): object {
  return { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name }, data };
}

/** Returns a file with an object on each line. */
export function textOf(...objects: (object | object[])[]): string {
  return objects
    .flat()
    .map((object) => `--- ${JSON.stringify(object)}\n`)
    .join('');
}

/** Learns the application of some objects. */
export function learn(objects: (object | object[])[], more: Partial<ApplicationSources> = {}) {
  const { manifests } = readManifestText(textOf(...objects), { file: 'app.yaml' });
  return learnApplication({ manifests, ...more });
}

/** Returns the calls of an application as `ui → cart required`. */
export function callsOf({ application }: { application: Application }): string[] {
  return application.calls.map(
    ({ from, to, need, isAssumed }) => `${from} → ${to} ${need}${isAssumed ? ', assumed' : ''}`,
  );
}
