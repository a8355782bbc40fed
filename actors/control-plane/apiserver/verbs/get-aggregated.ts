/**
 * A read from the server of an aggregated API (kube-aggregator's proxy), for components of the cluster. Requests from
 * outside go through the gateway.
 */

import type { APIService } from '../../../../protocol/kubernetes/kinds/apiregistration/api-service.ts';
import { failure } from '../../../../protocol/kubernetes/status.ts';
import type { AggregatedGet } from '../../../../protocol/messages/api.ts';
import type { KubernetesObject, Status } from '../../../../protocol/objects.ts';
import { requestingUser } from '../admission/dynamic/requesting-user.ts';
import {
  answersTo,
  bodyOf,
  type InFlightRequest,
  type RequestEnd,
  refuseWith,
  replyWith,
} from '../request/in-flight-request.ts';
import { type StageTable, stagesOf } from '../request/stages.ts';
import type { DecisionContext } from '../state.ts';
import { cacheOf, findEntry } from '../watch/watch-cache.ts';
import type { WebhookAnswer, WebhookCall } from '../webhooks/webhook-call.ts';

const timeoutMs = 30_000;

interface GetAggregatedStages {
  begun: undefined;
}

/** The only stage of `aggregated.get`. */
export const getAggregatedStages: StageTable<GetAggregatedStages> = {
  begun: stagesOf<GetAggregatedStages>()({ for: 'seat', next: [], after: readFromServer }),
};

function readFromServer({ state }: DecisionContext, request: InFlightRequest): RequestEnd {
  const body = bodyOf<AggregatedGet>(request);
  const services = cacheOf(state, 'apiservices.apiregistration.k8s.io');
  const [found] = body.versions.flatMap((version) => {
    const service = findEntry(services, '', `${version}.${body.group}`)?.object as APIService | undefined;
    return service?.spec?.service === undefined ? [] : [service];
  });
  if (found === undefined) return refuseWith(withSubject(failure.noSuchResource(), body));
  const [answer] = answersTo(request, [callOf(request, found, body)]);
  const object = answer === undefined ? undefined : objectIn(answer);
  return object?.kind === 'Status' || object === undefined
    ? refuseWith((object as Status | undefined) ?? withSubject(refusalOf(answer), body))
    : replyWith(request, 200, object);
}

function callOf(request: InFlightRequest, { spec = {} }: APIService, body: AggregatedGet['body']): WebhookCall {
  const { service: { namespace = '', name = '', port = 443 } = {}, caBundle, insecureSkipTLSVerify } = spec;
  const path = pathOf(body, spec.version ?? '');
  const client = {
    service: { namespace, name, port, path },
    ...(caBundle !== undefined && { caBundle }),
    ...(insecureSkipTLSVerify !== undefined && { insecureSkipTLSVerify }),
  };
  return { key: path, client, timeoutMs, reader: requestingUser(request) };
}

function pathOf({ group, resource, namespace, name, subresource, query }: AggregatedGet['body'], version: string) {
  const place = namespace ? ['namespaces', namespace] : [];
  const parts = [...place, resource.slice(0, -group.length - 1), name, subresource].filter((part) => part);
  const parameters = Object.entries(query).map(([key, value]) => `${key}=${encodeURIComponent(value)}`);
  const path = `/apis/${group}/${version}/${parts.map((part) => encodeURIComponent(part ?? '')).join('/')}`;
  return parameters.length === 0 ? path : `${path}?${parameters.join('&')}`;
}

/** Returns the object or Status in a response; undefined if there is none. */
function objectIn(answer: WebhookAnswer): KubernetesObject | undefined {
  if ('error' in answer) return undefined;
  try {
    const object = JSON.parse(answer.content) as KubernetesObject | null;
    const isGood = answer.status >= 200 && answer.status < 300;
    return typeof object?.kind === 'string' && (isGood || object.kind === 'Status') ? object : undefined;
  } catch {
    return undefined;
  }
}

/** Returns the error of a client in Go for a response without a Status (`NewGenericServerResponse`). */
function refusalOf(answer: WebhookAnswer | undefined): Status {
  const code = answer === undefined || 'error' in answer ? 503 : answer.status;
  if (code === 404) return failure.noSuchResource();
  if (code === 503) return failure.serviceUnavailable('the server is currently unable to handle the request');
  return failure.internalError('an error on the server ("unknown") has prevented the request from succeeding');
}

function withSubject(status: Status, { resource, name }: AggregatedGet['body']): Status {
  return { ...status, message: `${status.message} (get ${resource}${name ? ` ${name}` : ''})` };
}
