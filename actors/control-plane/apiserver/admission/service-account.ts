/** The service account of a pod, and the volume with the account's token (ServiceAccount). */

import type * as core from '../../../../protocol/api-types/core-v1.ts';
import { copyOf, copyWith } from '../../../../protocol/copy-object.ts';
import { isMirror } from '../../../../protocol/kubernetes/kinds/core/pod/pod-facts.ts';
import { failure } from '../../../../protocol/kubernetes/status.ts';
import { storageKey } from '../../../../protocol/kubernetes/storage/storage-keys.ts';
import { nameSuffix } from '../../../../protocol/kubernetes/uid.ts';
import type { Container, Pod, PodSpec, ServiceAccount, Status } from '../../../../protocol/objects.ts';
import { fnv1a } from '../../../../protocol/texts.ts';
import type { ApiServerState } from '../state.ts';
import { cacheOf, findEntry } from '../watch/watch-cache.ts';
import { nameForRefusal } from './naming.ts';

/** The account of a pod that does not name one. */
const defaultAccount = 'default';

/** The ms to wait for the account `default`: Kubernetes's plugin checks ten times, 100 to 200 ms apart. */
const accountWaitMs = 1_500;

const mountPath = '/var/run/secrets/kubernetes.io/serviceaccount';
const volumePrefix = 'kube-api-access-';
/** The lifetime of the token: one hour and seven seconds, as `WarnOnlyBoundTokenExpiration`. */
const tokenSeconds = 3607;

/** Returns the name of a pod's account. */
export function accountNameOf({ spec }: Pod): string {
  return spec.serviceAccountName || spec.serviceAccount || defaultAccount;
}

/** Returns the key of a pod's account in etcd. */
export function accountKey(namespace: string, pod: Pod): string {
  return storageKey('serviceaccounts', namespace, accountNameOf(pod));
}

/** Returns the account of a pod, if it is in the cache. */
export function cachedAccount(state: ApiServerState, namespace: string, pod: Pod): ServiceAccount | undefined {
  const entry = findEntry(cacheOf(state, 'serviceaccounts'), namespace, accountNameOf(pod));
  return entry?.object as ServiceAccount | undefined;
}

/** Returns whether a missing account may still come: a controller creates `default` soon after its namespace. */
export function mayComeLater(pod: Pod, waitedMs: number): boolean {
  return accountNameOf(pod) === defaultAccount && waitedMs < accountWaitMs;
}

/** Returns the refusal of a mirror pod with an account or a token, which need the API server. */
export function mirrorRefusal(pod: Pod): Status | undefined {
  if (!isMirror(pod)) return undefined;
  const refuse = (detail: string) => failure.forbidden('pods', nameForRefusal(pod), detail);
  if (pod.spec.serviceAccountName) return refuse('a mirror pod may not reference service accounts');
  const hasToken = (pod.spec.volumes ?? []).some(({ projected }) =>
    (projected?.sources ?? []).some((source) => source.serviceAccountToken !== undefined),
  );
  return hasToken ? refuse('a mirror pod may not use ServiceAccountToken volume projections') : undefined;
}

/** Returns the refusal of a pod whose account does not exist. */
export function missingAccountRefusal(pod: Pod, namespace: string): Status {
  const name = accountNameOf(pod);
  const detail = `error looking up service account ${namespace}/${name}: serviceaccount "${name}" not found`;
  return failure.forbidden('pods', nameForRefusal(pod), detail);
}

/** Sets the account of a pod, adds the account's image pull secrets, and mounts its token. */
export function addServiceAccount(pod: Pod, account: ServiceAccount): Pod {
  const { name } = account.metadata;
  const spec = copyOf(pod.spec);
  spec.serviceAccountName = name;
  spec.serviceAccount = name;
  const mounts = pod.spec.automountServiceAccountToken ?? account.automountServiceAccountToken ?? true;
  if (mounts) mountToken(spec, suffixOf(pod, account));
  if ((spec.imagePullSecrets ?? []).length === 0 && account.imagePullSecrets !== undefined) {
    spec.imagePullSecrets = account.imagePullSecrets;
  }
  return copyWith(pod, { spec });
}

function mountToken(spec: PodSpec, suffix: string): void {
  const volumes = spec.volumes ?? [];
  const existing = volumes.find(({ name }) => name?.startsWith(volumePrefix));
  const name = existing?.name ?? volumePrefix + suffix;
  const mount: core.VolumeMount = { name, readOnly: true, mountPath };
  let isNeeded = false;
  const withMount = (container: Container): Container => {
    const volumeMounts = container.volumeMounts ?? [];
    if (volumeMounts.some((one) => one.mountPath === mountPath)) return container;
    isNeeded = true;
    return copyWith(container, { volumeMounts: [...volumeMounts, mount] });
  };
  if (spec.initContainers !== undefined) spec.initContainers = spec.initContainers.map(withMount);
  // Validation runs later, and reports missing containers.
  if (spec.containers !== undefined) spec.containers = spec.containers.map(withMount);
  if (isNeeded && existing === undefined) spec.volumes = [...volumes, { name, projected: tokenSource }];
}

/**
 * The sources of the token volume, the same for every pod: the token, the API server's CA certificate, the namespace.
 */
const tokenSource: core.ProjectedVolumeSource = {
  sources: [
    { serviceAccountToken: { expirationSeconds: tokenSeconds, path: 'token' } },
    { configMap: { name: 'kube-root-ca.crt', items: [{ key: 'ca.crt', path: 'ca.crt' }] } },
    {
      downwardAPI: {
        items: [{ path: 'namespace', fieldRef: { apiVersion: 'v1', fieldPath: 'metadata.namespace' } }],
      },
    },
  ],
  defaultMode: 0o644,
};

/**
 * Makes the five characters at the end of the volume's name.
 *
 * Kubernetes chooses them randomly for each pod. Here all pods of a controller have the same ones, so that they share
 * one spec. Only the pod itself refers to the name.
 */
function suffixOf({ metadata }: Pod, account: ServiceAccount): string {
  const owner = metadata.ownerReferences?.find(({ controller }) => controller === true)?.uid;
  let state = fnv1a(`${owner ?? `${metadata.namespace}/${metadata.name ?? ''}`} ${account.metadata.uid ?? ''}`);
  return nameSuffix(() => {
    state = (Math.imul(state, 1_664_525) + 1_013_904_223) >>> 0;
    return state / 2 ** 32;
  });
}
