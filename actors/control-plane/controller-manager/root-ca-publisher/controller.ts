/**
 * The root CA publisher: it keeps a ConfigMap in every namespace, with the certificate that identifies the API server
 * to pods.
 */

import { text } from '../../../../protocol/flags.ts';
import { keyOf, withMeta } from '../../../../protocol/kubernetes/meta.ts';
import type { ObjectDelta } from '../../../../protocol/messages/informer.ts';
import type { ConfigMap, Namespace } from '../../../../protocol/objects.ts';
import { applyChange, makeStore, type Store } from '../../../client-go/store.ts';
import { add } from '../../../client-go/work-queue.ts';
import { createCall, replaceCall } from '../controller/patches.ts';
import type { ControllerSelf, Reconciler } from '../controller/reconciler.ts';
import { type StageTable, stagesOf } from '../controller/stages.ts';
import { endSync, finishSync, isNamespaceTerminating } from '../controller/sync.ts';

/** The cache of the controller. */
interface PublisherCache {
  /** The certificate of `root-ca-file`. Without it, a live cluster's gateway says which one to publish. */
  certificate: string;
  readonly isGiven: boolean;
  namespaces: Store<Namespace>;
  /** The ConfigMaps with the published name. */
  published: Store<ConfigMap>;
}

const mapName = 'kube-root-ca.crt';
/** The ConfigMap in which a live cluster's gateway publishes its authority. */
const authorityKey = 'kube-system/extension-apiserver-authentication';
const annotations = {
  'kubernetes.io/description':
    'Contains a CA bundle that can be used to verify the kube-apiserver when using internal endpoints such as the internal service IP or kubernetes.default.svc. No other usage is guaranteed across distributions of Kubernetes clusters.',
};

/** The stages of a sync, and the data of each. */
interface Stages {
  writing: { readonly namespace: string; readonly existing: ConfigMap | undefined };
}

const { stage, enter } = stagesOf<PublisherCache, Stages>();

const stages: StageTable<PublisherCache, Stages> = {
  begin: stage({
    next: ['writing'],
    after({ state: { known } }, namespace) {
      // Nothing can be created in a terminating namespace.
      if (known.namespaces.objects.get(namespace)?.status?.phase !== 'Active') return finishSync;
      const existing = known.published.objects.get(keyOf(namespace, mapName));
      const isPublished = existing !== undefined && isCurrent(existing, known.certificate);
      return isPublished ? finishSync : enter('writing', { namespace, existing });
    },
  }),

  writing: stage({
    calls({ state: { known } }, { namespace, existing }) {
      const data = { 'ca.crt': known.certificate };
      if (existing === undefined) {
        const metadata = { name: mapName, namespace, annotations };
        return [createCall<ConfigMap>('configmaps', { apiVersion: 'v1', kind: 'ConfigMap', metadata, data })];
      }
      const marked = withMeta(existing, { annotations: { ...existing.metadata.annotations, ...annotations } });
      return [replaceCall<ConfigMap>('configmaps', { ...marked, data })];
    },
    after: (_self, _data, [answer]) =>
      answer.refusal !== undefined && isNamespaceTerminating(answer.refusal)
        ? finishSync
        : endSync([answer], ['AlreadyExists', 'NotFound']),
  }),
};

const flags = {
  'root-ca-file': text(
    '',
    'The CA certificate (PEM) that is published to every namespace. (A file path in Kubernetes.)',
  ),
};

/** The reconciler of `root-ca-certificate-publisher-controller`, which has one worker. */
export const rootCaPublisherReconciler: Reconciler<PublisherCache, typeof flags> = {
  kind: 'root-ca-certificate-publisher-controller',
  olderName: 'root-ca-cert-publisher',
  flags,
  component: 'root-ca-certificate-publisher-controller',
  watched: ['namespaces', 'configmaps'],
  workers: () => 1,
  initialCache: ({ 'root-ca-file': certificate }) => ({
    certificate,
    isGiven: certificate !== '',
    namespaces: makeStore(),
    published: makeStore(),
  }),
  onChange: handleChange,
  stages,
};

function handleChange(
  { state: { known, queue } }: ControllerSelf<PublisherCache>,
  resource: string,
  change: ObjectDelta,
): void {
  const { name, namespace = '' } = change.object.metadata;
  if (resource === 'namespaces') {
    applyChange(known.namespaces, change);
    if (change.type === 'ADDED') add(queue, name);
  } else if (name === mapName) {
    applyChange(known.published, change);
    if (change.type !== 'ADDED') add(queue, namespace);
  } else if (keyOf(namespace, name) === authorityKey && !known.isGiven) {
    known.certificate = (change.object as ConfigMap).data?.['client-ca-file'] ?? '';
    for (const key of known.namespaces.objects.keys()) add(queue, key);
  }
}

function isCurrent({ data, metadata }: ConfigMap, certificate: string): boolean {
  const [[name, text] = ['', '']] = Object.entries(annotations);
  const hasOnlyIt = data?.['ca.crt'] === certificate && Object.keys(data).length === 1;
  return hasOnlyIt && metadata.annotations?.[name] === text;
}
