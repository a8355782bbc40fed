/** `agnhost webhook` is an admission webhook that denies, patches or delays, depending on the path. */

import { defineProgram, type HttpRequest, type HttpResponse } from '../../../programs/program.ts';
import { readFlags } from '../go-flags.ts';
import { jsonOf, jsonResponse, listenWithTls, notFound, tlsFlags, urlOf } from '../go-http.ts';

/** The fields that the webhook reads of an object. */
interface ReviewedObject {
  readonly metadata?: { readonly name?: string; readonly labels?: Readonly<Record<string, string>> };
  readonly data?: Readonly<Record<string, string>>;
  readonly spec?: Partial<Record<'containers' | 'initContainers', readonly { readonly name: string }[]>>;
  readonly stdin?: boolean;
  readonly container?: string;
}

interface ReviewRequest {
  readonly uid: string;
  readonly name?: string;
  readonly operation: string;
  readonly object: ReviewedObject | null;
  readonly oldObject: ReviewedObject | null;
}

/** Returns the response to a review, or undefined if it never responds. */
type Admit = (object: ReviewedObject, request: ReviewRequest, sidecarImage: string) => object | undefined;

/** The key of the label or the data that tells the webhook what to do. */
const mark = 'webhook-e2e-test';

const allowed = { allowed: true };
const denied = (status: object) => ({ allowed: false, status });

function adding(path: string, value: unknown): object {
  return { allowed: true, patchType: 'JSONPatch', patch: btoa(JSON.stringify([{ op: 'add', path, value }])) };
}

function addingContainer(path: string, name: string, image: string): object {
  const container = { name, image, resources: {} };
  return adding(path, path.endsWith('-') ? container : [container]);
}

function admitData(what: string, unwanted: string): Admit {
  return ({ data }, { operation }) => {
    if (operation === 'DELETE' && data?.[mark] === 'webhook-nondeletable')
      return denied({ reason: `the ${what} cannot be deleted because it contains unwanted key and value` });
    const isRefused = operation !== 'DELETE' && data?.[mark] === 'webhook-disallow';
    return isRefused ? denied({ reason: `the ${what} contains unwanted ${unwanted}` }) : allowed;
  };
}

const mutateData: Admit = ({ data }) => {
  if (data?.['mutation-stage-1'] === 'yes') return adding('/data/mutation-stage-2', 'yes');
  return data?.['mutation-start'] === 'yes' ? adding('/data/mutation-stage-1', 'yes') : allowed;
};

const delayedPath = '/always-allow-delay-5s';

const routes: ReadonlyMap<string, Admit> = new Map(
  Object.entries<Admit>({
    [delayedPath]: () => ({ ...allowed, status: { message: 'this webhook allows all requests' } }),
    '/always-deny': () => denied({ message: 'this webhook denies all requests' }),
    '/add-label': ({ metadata: { labels = {} } = {} }) => {
      if (Object.keys(labels).length === 0) return adding('/metadata/labels', { 'added-label': 'yes' });
      return labels['added-label'] === 'yes' ? allowed : adding('/metadata/labels/added-label', 'yes');
    },
    '/pods': ({ metadata, spec }) => {
      if (metadata?.labels?.[mark] === 'wait-forever') return undefined;
      const faults = [
        ...(metadata?.labels?.[mark] === 'webhook-disallow' ? ['label'] : []),
        ...(spec?.containers ?? []).flatMap(({ name }) => (name.includes('webhook-disallow') ? 'container name' : [])),
      ];
      const message = faults.map((fault) => `the pod contains unwanted ${fault};`).join(' ');
      return faults.length === 0 ? allowed : denied({ message });
    },
    '/pods/attach': ({ stdin, container }, { name }) =>
      name === 'to-be-attached-pod' && stdin && container === 'container1'
        ? denied({ message: `attaching to pod '${name}' is not allowed` })
        : allowed,
    '/mutating-pods': ({ metadata, spec }) => {
      const added = 'webhook-added-init-container';
      const isDue =
        metadata?.name === 'webhook-to-be-mutated' && !spec?.initContainers?.some(({ name }) => name === added);
      return isDue ? addingContainer('/spec/initContainers', added, 'webhook-added-image') : allowed;
    },
    '/mutating-pods-sidecar': ({ spec }, _, image) => {
      const added = 'webhook-added-sidecar';
      if (image === '')
        return denied({ status: 'Failure', message: 'No image specified by the sidecar-image parameter', code: 500 });
      return spec?.containers?.some(({ name }) => name === added)
        ? allowed
        : addingContainer('/spec/containers/-', added, image);
    },
    '/configmaps': admitData('configmap', 'key and value'),
    '/mutating-configmaps': mutateData,
    '/custom-resource': admitData('custom resource', 'data'),
    '/mutating-custom-resource': mutateData,
    '/crd': ({ metadata }) =>
      metadata?.labels?.[mark] === 'webhook-disallow'
        ? denied({ message: 'the crd contains unwanted label' })
        : allowed,
  }),
);

export const webhook = defineProgram<{ sidecarImage: string }, { request: HttpRequest; response: HttpResponse }>({
  initialState: () => ({ sidecarImage: '' }),
  onStart(process) {
    const flags = readFlags(process, { ...tlsFlags, 'sidecar-image': '' });
    if (flags === undefined) return;
    process.state.sidecarImage = flags['sidecar-image'];
    listenWithTls(process, flags);
  },
  onRequest(process, request) {
    const { path } = urlOf(request);
    const admit = routes.get(path);
    if (admit === undefined) return process.respond(request, path === '/readyz' ? { body: 'ok' } : notFound);
    const review = jsonOf<{ apiVersion: string; kind: string; request?: ReviewRequest }>(request);
    const asked = review?.request;
    if (review === undefined || !asked)
      return process.respond(request, { status: 400, body: 'Request could not be decoded\n' });
    const verdict = admit(asked.object ?? asked.oldObject ?? {}, asked, process.state.sidecarImage);
    if (verdict === undefined) return;
    const { apiVersion, kind } = review;
    const response = jsonResponse({ apiVersion, kind, response: { uid: asked.uid, ...verdict } });
    if (path === delayedPath) process.setTimer(5000, { request, response });
    else process.respond(request, response);
  },
  onTimer: (process, { request, response }) => process.respond(request, response),
});
