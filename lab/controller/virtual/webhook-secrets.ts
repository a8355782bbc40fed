/** Adds to an operator's manifests what cert-manager or a chart's Job would: the Secrets and the CA of its webhooks. */

import { X509Certificate } from 'node:crypto';
import { keyOf } from '../../../protocol/kubernetes/meta.ts';
import type { KubernetesObject, Pod } from '../../../protocol/objects.ts';
import { issueCertificate } from './serving-certificates.ts';

/** The parts of objects that name webhooks. */
interface WebhookOwner extends KubernetesObject {
  readonly webhooks?: readonly Webhook[];
  readonly spec?: { readonly conversion?: { readonly webhook?: Webhook } };
}

interface Webhook {
  readonly clientConfig?: ClientConfig;
}

interface ClientConfig {
  readonly url?: string;
  readonly service?: { readonly namespace: string; readonly name: string };
  readonly caBundle?: string;
}

/** A Secret with a certificate for some names. */
interface WantedSecret {
  readonly namespace: string;
  readonly name: string;
  readonly dnsNames: readonly string[];
}

/** Returns the servers of the admission and conversion webhooks in an object. */
export function webhookServersOf(object: KubernetesObject): ClientConfig[] {
  if (!/^(?:admissionregistration|apiextensions)\.k8s\.io\//.test(object.apiVersion ?? '')) return [];
  const { webhooks = [], spec } = object as WebhookOwner;
  return [...webhooks, spec?.conversion?.webhook].flatMap((webhook) => webhook?.clientConfig ?? []);
}

/** Returns whether an object is one of cert-manager's own kinds. */
export function isOfCertManager({ apiVersion = '' }: KubernetesObject): boolean {
  return apiVersion.startsWith('cert-manager.io/');
}

/** Returns the Secrets that Certificates name, and those for webhooks that the operator's pod mounts, if they are missing. */
export function missingSecrets(objects: readonly KubernetesObject[], pod: Pod, namespace: string): KubernetesObject[] {
  const certified = objects.flatMap((object): WantedSecret[] => {
    const { secretName, dnsNames = [] } =
      (object as { spec?: { secretName?: string; dnsNames?: string[] } }).spec ?? {};
    if (!isOfCertManager(object) || secretName === undefined) return [];
    return [{ namespace: object.metadata.namespace ?? 'default', name: secretName, dnsNames }];
  });
  const hosts = objects
    .flatMap(webhookServersOf)
    .flatMap(({ service }) => (service === undefined ? [] : `${service.name}.${service.namespace}.svc`));
  const mounted = (hosts.length === 0 ? [] : (pod.spec.volumes ?? [])).flatMap(({ name, secret }): WantedSecret[] => {
    const { secretName, optional } = secret ?? {};
    if (secretName === undefined || optional === true || !/cert|tls/.test(`${name} ${secretName}`)) return [];
    return [{ namespace, name: secretName, dnsNames: [...new Set(hosts)] }];
  });
  const known = new Set(
    objects.flatMap(({ kind, metadata }) => (kind === 'Secret' ? keyOf(metadata.namespace, metadata.name) : [])),
  );
  return [...certified, ...mounted].flatMap((wanted) => {
    const key = keyOf(wanted.namespace, wanted.name);
    if (known.has(key)) return [];
    known.add(key);
    return secretOf(wanted, !certified.includes(wanted));
  });
}

/** Charts that use kube-webhook-certgen mount the keys under its names. */
function secretOf({ namespace, name, dnsNames }: WantedSecret, isOfJob: boolean): KubernetesObject {
  const { certificate, key, authority } = issueCertificate(dnsNames.length > 0 ? dnsNames : [name]);
  const files = { 'tls.crt': certificate, 'tls.key': key, 'ca.crt': authority };
  const all = { ...files, ...(isOfJob && { cert: certificate, key, ca: authority }) };
  const data = Object.fromEntries(Object.entries(all).map(([file, text]) => [file, btoa(text)]));
  const secret = { apiVersion: 'v1', kind: 'Secret', metadata: { namespace, name }, type: 'kubernetes.io/tls', data };
  return secret;
}

/** Returns an object whose webhooks trust the issued certificates, unless they have a CA. Scaffolds have a line break. */
export function withAuthority(object: KubernetesObject): KubernetesObject {
  if (webhookServersOf(object).length === 0) return object;
  const copy = structuredClone(object);
  for (const server of webhookServersOf(copy))
    if (!Buffer.from(server.caBundle ?? '', 'base64').includes('BEGIN CERTIFICATE'))
      Object.assign(server, { caBundle: btoa(issueCertificate([]).authority) });
  return copy;
}

/** Returns from when the CAs of all webhooks are valid, in ms since the Unix epoch. A chart makes its own as it is rendered. */
export function validFromMs(objects: readonly KubernetesObject[]): number {
  const times = objects.flatMap(webhookServersOf).map(({ caBundle = '' }) => {
    try {
      return Date.parse(new X509Certificate(Buffer.from(caBundle, 'base64')).validFrom);
    } catch {
      return 0;
    }
  });
  return Math.max(0, ...times);
}
