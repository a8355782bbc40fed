/** Lets the configurations that send requests to a Service trust a certificate authority. */

import type { KubernetesObject } from '../../../protocol/objects.ts';

/** The namespace and name of a Service. */
interface ServiceName {
  readonly namespace: string;
  readonly name: string;
}

/** How a configuration names a server: `clientConfig` of webhooks, and `spec` of APIServices. */
interface ServerReference {
  readonly service?: { readonly namespace?: string; readonly name?: string };
  readonly caBundle?: string;
  readonly insecureSkipTLSVerify?: boolean;
}

/** The fields of the configurations that name a server. */
interface CallerConfiguration extends KubernetesObject {
  readonly webhooks?: readonly { readonly clientConfig: ServerReference }[];
  readonly spec?: ServerReference & {
    readonly conversion?: { readonly webhook?: { readonly clientConfig?: ServerReference } };
  };
}

/** The collections of all objects that can name a Service and the authority of its certificate. */
export const callerCollections: readonly string[] = [
  '/apis/admissionregistration.k8s.io/v1/mutatingwebhookconfigurations',
  '/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations',
  '/apis/apiextensions.k8s.io/v1/customresourcedefinitions',
  '/apis/apiregistration.k8s.io/v1/apiservices',
];

/**
 * Makes the merge patch that lets a configuration trust an authority (PEM in base64) where it names the Service.
 * Undefined if nothing is to change.
 */
export function trustPatch(object: KubernetesObject, service: ServiceName, caBundle: string): object | undefined {
  const { webhooks = [], spec = {} } = object as CallerConfiguration;
  const mustChange = (server: ServerReference = {}) =>
    server.service?.name === service.name &&
    server.service.namespace === service.namespace &&
    server.insecureSkipTLSVerify !== true &&
    server.caBundle !== caBundle;
  if (webhooks.some(({ clientConfig }) => mustChange(clientConfig))) {
    const trusting = webhooks.map((webhook) =>
      mustChange(webhook.clientConfig) ? { ...webhook, clientConfig: { ...webhook.clientConfig, caBundle } } : webhook,
    );
    return { webhooks: trusting };
  }
  if (mustChange(spec.conversion?.webhook?.clientConfig))
    return { spec: { conversion: { webhook: { clientConfig: { caBundle } } } } };
  return mustChange(spec) ? { spec: { caBundle } } : undefined;
}
