/** The API client of a controller. It limits the rate of requests and writes events one after the other. */

import type { Self } from '../../../../protocol/actor.ts';
import { cloudSubject, clusterOf, controlPlaneAddress } from '../../../../protocol/subjects.ts';
import {
  correlate,
  type EventDetails,
  type EventRecorder,
  type EventRequest,
} from '../../../client-go/event-recorder.ts';
import {
  makeRateLimitedQueue,
  nextReadyMs,
  pushRateLimited,
  type RateLimitedQueue,
  takeReady,
} from '../../../client-go/rate-limited-queue.ts';
import { sendApiRequest } from '../../../client-go/rest.ts';
import type { ControllerConfig } from './config.ts';
import type { ApiCall } from './sync.ts';

/**
 * The purpose of a request: a call of a sync, with its index among the calls of one step, or the writing of an event.
 */
export type CallNote = { readonly key: string; readonly place: number } | { readonly event: true };

/** A rate limit: requests per second, and the size of a burst. */
export interface RateLimit {
  readonly qps: number;
  readonly burst: number;
}

/** The requests and events that wait to be sent. */
export interface RateLimitedClient {
  outbox: RateLimitedQueue<{ call: ApiCall; note: CallNote }>;
  /** The events that are not written yet start at index `head`. `isWriting` is true while a write is in progress. */
  events: EventRequest[];
  head: number;
  isWriting: boolean;
}

/** The most events that wait. Further ones are dropped, as by client-go's event broadcaster. */
const eventsMax = 1000;

/** The part of a controller's `self` that the client needs. */
type ClientSelf = Self<{ client: RateLimitedClient; recorder: EventRecorder; input: { apiserver: string } }, CallNote>;

/** Makes the client of one controller. Each controller has the full rate for itself, as in Kubernetes. */
export function makeClient({ qps, burst }: RateLimit): RateLimitedClient {
  return {
    outbox: makeRateLimitedQueue(qps, burst),
    events: [],
    head: 0,
    isWriting: false,
  };
}

/** Returns the rate limit of controllers that have none of their own. */
export function defaultRate(config: ControllerConfig): RateLimit {
  return { qps: config['kube-api-qps'], burst: config['kube-api-burst'] };
}

/** Sends a call now, or as soon as the rate limit allows. */
export function sendCall(self: ClientSelf, call: ApiCall, note: CallNote): void {
  if (pushRateLimited(self.state.client.outbox, { call, note }, self.monotonic())) sendNow(self, call, note);
}

/** Sends the calls that the rate limit allows by now. */
export function sendReady(self: ClientSelf): void {
  for (const { call, note } of takeReady(self.state.client.outbox, self.monotonic())) sendNow(self, call, note);
}

/** Returns when the rate limit allows the next call, in ms, or undefined if none waits. */
export function nextSendMs(client: RateLimitedClient): number | undefined {
  return nextReadyMs(client.outbox);
}

function sendNow(self: ClientSelf, { type, body }: ApiCall, note: CallNote): void {
  // The server recognizes a repeated request, so a lost message costs only one retry.
  sendApiRequest(self, serverFor(self, { type, body } as ApiCall), type, body, { note, retries: 5 });
}

function serverFor({ address, state }: ClientSelf, { type, body }: ApiCall): string {
  if (type === 'cloud.call') return cloudSubject(clusterOf(address));
  // Metrics are requested from the metrics server directly. In Kubernetes the API server forwards these requests.
  const isOfMetrics = type === 'object.list' && body.resource === 'pods.metrics.k8s.io';
  return isOfMetrics ? controlPlaneAddress(clusterOf(address), 'metrics-server', 0) : state.input.apiserver;
}

/** Writes an event after all events that were recorded before it. */
export function writeEvent(self: ClientSelf, occurrence: EventDetails): void {
  const { client, recorder } = self.state;
  const request = correlate(recorder, occurrence, self.now(), self.random(), self.monotonic());
  if (request === undefined || client.events.length - client.head >= eventsMax) return;
  client.events.push(request);
  if (!client.isWriting) writeNextEvent(self);
}

/** Writes the next event. It is called when the previous write has ended or was lost. */
export function writeNextEvent(self: ClientSelf): void {
  const { client } = self.state;
  const next = client.events[client.head];
  client.isWriting = next !== undefined;
  if (next === undefined) {
    client.events = [];
    client.head = 0;
    return;
  }
  client.head += 1;
  sendCall(self, next, { event: true });
}
