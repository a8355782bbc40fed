/** `agnhost crd-conversion-webhook` converts between `hostPort` of stable.example.com/v1, and `host` and `port` of v2. */

import { defineProgram } from '../../../programs/program.ts';
import { readFlags } from '../go-flags.ts';
import { jsonOf, jsonResponse, listenWithTls, notFound, tlsFlags, urlOf } from '../go-http.ts';

type Convertible = Partial<Record<'apiVersion' | 'hostPort' | 'host' | 'port', string>>;

interface ConversionReview {
  readonly apiVersion: string;
  readonly kind: string;
  readonly request?: { readonly uid: string; readonly desiredAPIVersion: string; readonly objects?: Convertible[] };
}

const v1 = 'stable.example.com/v1';
const v2 = 'stable.example.com/v2';

/** Returns an object in another version, or the reason why it cannot be converted. */
function convert(object: Convertible, apiVersion: string): Convertible | string {
  const from = object.apiVersion;
  if (from === apiVersion) return `conversion from a version to itself should not call the webhook: ${apiVersion}`;
  if (from === v1 && apiVersion === v2) {
    const { hostPort, ...rest } = object;
    if (hostPort === undefined) return { ...rest, apiVersion };
    const [host = '', port, more] = String(hostPort).split(':');
    return port === undefined || more !== undefined
      ? `invalid hostPort value \`${hostPort}\``
      : { ...rest, apiVersion, host, port };
  }
  if (from !== v2 || apiVersion !== v1)
    return `unexpected conversion version "${from === v1 || from === v2 ? apiVersion : from}"`;
  const { host, port, ...rest } = object;
  return { ...rest, apiVersion, ...((host ?? port) !== undefined && { hostPort: `${host ?? ''}:${port ?? ''}` }) };
}

export const crdConversionWebhook = defineProgram({
  initialState: () => ({}),
  onStart(process) {
    const flags = readFlags(process, tlsFlags);
    if (flags !== undefined) listenWithTls(process, flags);
  },
  onRequest(process, request) {
    const { path } = urlOf(request);
    if (path !== '/crdconvert') return process.respond(request, path === '/readyz' ? { body: 'ok' } : notFound);
    const review = jsonOf<ConversionReview>(request);
    if (!review?.request) return process.respond(request, { status: 400, body: 'failed to deserialize body\n' });
    const { uid, objects = [], desiredAPIVersion } = review.request;
    const convertedObjects = objects.map((object) => convert(object, desiredAPIVersion));
    const message = convertedObjects.find((one) => typeof one === 'string');
    const response =
      message === undefined
        ? { uid, convertedObjects, result: { status: 'Success' } }
        : { uid, result: { status: 'Failure', message } };
    process.respond(request, jsonResponse({ apiVersion: review.apiVersion, kind: review.kind, response }));
  },
});
