/** The conversion of custom objects by a webhook (apiextensions' `webhook_converter.go`). */

import { copyWith } from '../../../../protocol/copy-object.ts';
import { ConversionFailure } from '../../../../protocol/kubernetes/custom-resources/conversion-failure.ts';
import type { CustomKind } from '../../../../protocol/kubernetes/custom-resources/kinds.ts';
import { quoted } from '../../../../protocol/kubernetes/field-errors.ts';
import { apiVersionOf } from '../../../../protocol/kubernetes/resources.ts';
import { keysOf } from '../../../../protocol/large-maps.ts';
import type { KubernetesObject, ObjectMeta, Status } from '../../../../protocol/objects.ts';
import { reviewIn } from '../admission/dynamic/review.ts';
import { answersTo, type InFlightRequest } from '../request/in-flight-request.ts';
import { digestOf, uidOfCall } from '../webhooks/call-uid.ts';
import type { WebhookAnswer, WebhookTarget } from '../webhooks/webhook-call.ts';

/** The time of a call, in ms. */
const timeoutMs = 30_000;
const reviewGroup = 'apiextensions.k8s.io';

interface ConversionReview {
  readonly apiVersion?: string;
  readonly kind?: string;
  readonly response?: {
    readonly uid?: string;
    readonly convertedObjects?: readonly KubernetesObject[];
    readonly result?: Partial<Status>;
  };
}

/**
 * Returns objects in another version. Those that have it already are returned as they are.
 *
 * @throws AnswersNeeded, ConversionFailure
 */
export function convertByWebhook(
  request: InFlightRequest,
  { crd }: CustomKind,
  version: string,
  objects: readonly KubernetesObject[],
): readonly KubernetesObject[] {
  const desiredAPIVersion = apiVersionOf({ group: crd.spec.group, version });
  const others = objects.filter(({ apiVersion }) => apiVersion !== desiredAPIVersion);
  const [first] = others;
  if (first === undefined) return objects;
  // What an apply has left of an object can be its kind alone, for which no webhook is asked.
  if (objects.length === 1 && keysOf(first).length === 2) return [{ ...first, apiVersion: desiredAPIVersion }];
  const { clientConfig, conversionReviewVersions = [] } = crd.spec.conversion?.webhook ?? {};
  const reviewVersion = conversionReviewVersions.find((one) => one === 'v1' || one === 'v1beta1') ?? 'v1';
  const key = `convert ${version} ${digestOf(JSON.stringify(others.map(withoutTimes)))}`;
  const uid = uidOfCall(request, key);
  const review = {
    kind: 'ConversionReview',
    apiVersion: `${reviewGroup}/${reviewVersion}`,
    request: { uid, desiredAPIVersion, objects: others },
  };
  const [answer] = answersTo(request, [{ key, client: (clientConfig ?? {}) as WebhookTarget, timeoutMs, review }]);
  const subject = `conversion webhook for ${formatKind(first)}`;
  const converted = answer && convertedIn(answer, uid, reviewVersion);
  if (converted === undefined || typeof converted === 'string')
    throw new ConversionFailure(`${subject} failed: ${converted}`);
  if (converted.length !== others.length)
    throw new ConversionFailure(`${subject} returned ${converted.length} objects, expected ${others.length}`);
  let place = 0;
  return objects.map((object) => {
    if (object.apiVersion === desiredAPIVersion) return object;
    const index = place++;
    const found = checked(object, converted[index] as KubernetesObject, desiredAPIVersion);
    if (typeof found !== 'string') return found;
    throw new ConversionFailure(`${subject} returned invalid converted object at index ${index}: ${found}`);
  });
}

/** An apply converts parts of an object, too. Such a part can lack the metadata. */
function metadataOf(object: KubernetesObject): Partial<ObjectMeta> {
  return (object.metadata as ObjectMeta | undefined) ?? {};
}

/** Removes what differs if the same request is decided again. */
function withoutTimes(object: KubernetesObject): object {
  const { managedFields, creationTimestamp, ...metadata } = metadataOf(object);
  return { ...object, metadata };
}

function formatKind({ apiVersion, kind }: KubernetesObject): string {
  return `${apiVersion}, Kind=${kind}`;
}

function convertedIn(answer: WebhookAnswer, uid: string, version: string): readonly KubernetesObject[] | string {
  const review = reviewIn<ConversionReview>(answer);
  if (typeof review === 'string') return review;
  const { apiVersion = '', kind = '', response } = review;
  const isNew = version === 'v1';
  if (isNew && (apiVersion !== `${reviewGroup}/v1` || kind !== 'ConversionReview')) {
    return `expected webhook response of ${reviewGroup}/v1, Kind=ConversionReview, got ${apiVersion || '/'}, Kind=${kind}`;
  }
  if (response === undefined) return 'no response provided';
  if (isNew && response.uid !== uid) return `expected response.uid=${quoted(uid)}, got ${quoted(response.uid ?? '')}`;
  const { status = '', message = '' } = response.result ?? {};
  if (status !== 'Success') return message || `response.result.status was '${status}', not 'Success'`;
  return response.convertedObjects ?? [];
}

/**
 * Returns a converted object with the metadata of the original, or why it is invalid. Only labels and annotations may
 * change.
 */
function checked(
  original: KubernetesObject,
  converted: KubernetesObject,
  apiVersion: string,
): KubernetesObject | string {
  if (converted.apiVersion !== apiVersion)
    return `invalid groupVersion (expected ${apiVersion}, received ${converted.apiVersion})`;
  if (converted.kind !== original.kind) return `invalid kind (expected ${original.kind}, received ${converted.kind})`;
  const before = metadataOf(original);
  const after = converted.metadata as ObjectMeta | undefined;
  if (after === undefined) return 'missing metadata in converted object';
  for (const [field, name] of [
    ['name', 'name'],
    ['namespace', 'namespace'],
    ['uid', 'UID'],
  ] as const) {
    const expected = before[field] ?? '';
    const found = after[field] ?? '';
    if (expected !== found) return `must have the same ${name}: ${expected} != ${found}`;
  }
  const { labels: _labels, annotations: _annotations, ...kept } = before;
  const { labels, annotations } = after;
  const metadata = { ...kept, ...(labels && { labels }), ...(annotations && { annotations }) } as ObjectMeta & {
    name: string;
  };
  return copyWith(converted, { metadata });
}
