/** `sample-apiserver` is an aggregated API server for the group wardle.example.com. It keeps its objects in memory. */

import { toRfc3339 } from '../../../protocol/time.ts';
import { defineProgram, type HttpRequest, type HttpResponse, type Process } from '../../programs/program.ts';
import { jsonOf, jsonResponse, listenWithTls, urlOf } from './go-http.ts';

interface WardleObject {
  readonly metadata: Partial<Record<'name' | 'namespace' | 'resourceVersion', string>> & {
    readonly labels?: Readonly<Record<string, string>>;
  };
}

/** The objects by `resource/namespace/name`, and the number of writes. */
interface Store {
  readonly objects: Map<string, WardleObject>;
  revision: number;
}

/** What the path of a request names. An empty namespace or name stands for all. */
interface Target {
  readonly resource: string;
  readonly kind: string;
  readonly namespace: string;
  readonly name: string;
}

const group = 'wardle.example.com';
const apiVersion = `${group}/v1alpha1`;
const verbs = ['create', 'delete', 'deletecollection', 'get', 'list', 'update'];
const resources = [
  { name: 'fischers', singularName: 'fischer', kind: 'Fischer', namespaced: false, verbs },
  { name: 'flunders', singularName: 'flunder', kind: 'Flunder', namespaced: true, verbs },
];

export const sampleApiserver = defineProgram<Store>({
  initialState: () => ({ objects: new Map(), revision: 1 }),
  onStart(process) {
    // Its other flags are those of every API server, and change nothing here.
    const flag = (name: string) => new RegExp(`--${name}[= ](\\S+)`).exec(process.args.join(' '))?.[1];
    const [certificate, key, port] = ['tls-cert-file', 'tls-private-key-file', 'secure-port'].map(flag);
    process.notSimulated('storage in etcd and admission in sample-apiserver');
    if (certificate === undefined) process.listen(Number(port ?? 443));
    else
      listenWithTls(process, {
        'tls-cert-file': certificate,
        'tls-private-key-file': key ?? '',
        port: Number(port ?? 443),
      });
  },
  onRequest: (process, request) => process.respond(request, answer(process, request)),
});

function failure(code: number, reason: string, message: string): HttpResponse {
  return jsonResponse(
    { kind: 'Status', apiVersion: 'v1', metadata: {}, status: 'Failure', message, reason, code },
    code,
  );
}

function answer(process: Process<Store>, request: HttpRequest): HttpResponse {
  const { path, query } = urlOf(request);
  if (/^\/(healthz|livez|readyz)$/.test(path)) return { body: 'ok' };
  if (path === `/apis/${apiVersion}`)
    return jsonResponse({ kind: 'APIResourceList', apiVersion: 'v1', groupVersion: apiVersion, resources });
  const [, namespace = '', resource = '', name = ''] =
    /^\/apis\/wardle\.example\.com\/v1alpha1(?:\/namespaces\/([^/]+))?\/(\w+)(?:\/([^/]+))?$/.exec(path) ?? [];
  const { kind } = resources.find((one) => one.name === resource && (one.namespaced || namespace === '')) ?? {};
  if (kind === undefined) return failure(404, 'NotFound', 'the server could not find the requested resource');
  const labels = query.get('labelSelector') ?? '';
  const option = /[!(]/.test(labels)
    ? 'this labelSelector'
    : ['watch', 'dryRun', 'fieldSelector'].find((one) => query.get(one));
  const missing = request.method === 'PATCH' ? 'patch' : option;
  if (missing !== undefined) {
    process.notSimulated(`${missing} in sample-apiserver`);
    return failure(405, 'MethodNotAllowed', `Troupe does not simulate ${missing} in sample-apiserver`);
  }
  const target = { resource, kind, namespace, name };
  if (request.method === 'POST' || request.method === 'PUT') return write(process, request, target);
  return readOrDelete(process.state, request.method === 'DELETE', target, labels);
}

function notFound(resource: string, name: string): HttpResponse {
  return failure(404, 'NotFound', `${resource}.${group} "${name}" not found`);
}

function readOrDelete(
  store: Store,
  deletes: boolean,
  { resource, kind, namespace, name }: Target,
  selector: string,
): HttpResponse {
  const terms = selector === '' ? [] : selector.split(',').map((term) => term.split(/==?/));
  const found = [...store.objects].filter(([key, { metadata }]) => {
    const hasLabels = terms.every(
      ([label = '', value]) =>
        metadata.labels?.[label] !== undefined && (value ?? metadata.labels[label]) === metadata.labels[label],
    );
    const isThere = key.startsWith(namespace === '' ? `${resource}/` : `${resource}/${namespace}/`);
    return isThere && hasLabels && (name === '' || name === metadata.name);
  });
  if (deletes) for (const [key] of found) store.revision += Number(store.objects.delete(key));
  const items = found.sort(([a], [b]) => (a < b ? -1 : 1)).map(([, object]) => object);
  if (name === '')
    return jsonResponse({ apiVersion, kind: `${kind}List`, metadata: { resourceVersion: `${store.revision}` }, items });
  if (items.length === 0) return notFound(resource, name);
  return jsonResponse(deletes ? { kind: 'Status', apiVersion: 'v1', metadata: {}, status: 'Success' } : items[0]);
}

function write(process: Process<Store>, request: HttpRequest, { resource, kind, namespace }: Target): HttpResponse {
  const store = process.state;
  const sent = jsonOf<Partial<WardleObject>>(request);
  const { name, resourceVersion } = sent?.metadata ?? {};
  if (!name) return failure(422, 'Invalid', `${kind}.${group} "" is invalid: metadata.name: Required value`);
  const key = `${resource}/${namespace}/${name}`;
  const old = store.objects.get(key)?.metadata;
  const title = `${resource}.${group} "${name}"`;
  if (request.method === 'POST' && old !== undefined) return failure(409, 'AlreadyExists', `${title} already exists`);
  if (request.method === 'PUT' && old === undefined) return notFound(resource, name);
  if (old !== undefined && resourceVersion !== old.resourceVersion)
    return failure(409, 'Conflict', `Operation cannot be fulfilled on ${title}: the object has been modified`);
  const newUid = () =>
    'xxxxxxxx-xxxx-4xxx-8xxx-xxxxxxxxxxxx'.replace(/x/g, () => Math.floor(process.random() * 16).toString(16));
  const { uid = newUid(), creationTimestamp = toRfc3339(process.now()) } = (old ?? {}) as Record<string, string>;
  const metadata = {
    ...sent?.metadata,
    ...(namespace && { namespace }),
    uid,
    creationTimestamp,
    resourceVersion: `${++store.revision}`,
  };
  const object = { ...sent, apiVersion, kind, metadata };
  store.objects.set(key, object);
  return jsonResponse(object, old === undefined ? 201 : 200);
}
