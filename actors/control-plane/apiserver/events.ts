/** The events of the API server's statechart, and the notes that they bring back. */

import type { Message, WithNote } from '../../../protocol/message.ts';
import type * as api from '../../../protocol/messages/api.ts';
import type { ClientFaultBegin, ClientFaultCounted, ClientFaultEnd } from '../../../protocol/messages/client-faults.ts';
import type { ServerFailed, ServerResponded } from '../../../protocol/messages/egress.ts';
import type * as etcd from '../../../protocol/messages/etcd.ts';
import type { HealthReported } from '../../../protocol/messages/health.ts';
import type { PacketForward } from '../../../protocol/messages/network.ts';
import type { ContainerFind, ContainerFound, ContainerUnfound } from '../../../protocol/messages/streaming.ts';
import type {
  FastForwardSwitched,
  RequestExpired,
  StreamBroken,
  StreamClosed,
  WorkDone,
} from '../../../protocol/messages/system.ts';
import type { TokenProject, TokenProjected, TokenSign, TokenSigned } from '../../../protocol/messages/tokens.ts';

/** The note of a health check: the component, and the ID of the request that waits for it. */
export interface HealthNote {
  readonly component: string;
  readonly pending: number;
}

/** Identifies a call of a webhook: the ID of its request, and its number among the calls of that request. */
export interface CallNumber {
  readonly id: number;
  readonly call: number;
}

/** What a call is for: the server's own work, the request with this ID, a health check, or a webhook. */
export type ServerCallNote =
  | 'bootstrap'
  | 'presence'
  | 'definitions'
  | 'availability'
  | 'follow'
  | 'own member'
  | 'compaction'
  | 'event-lease'
  | number
  | HealthNote
  | PodRequestNote
  | KubeletNote
  | { readonly webhook: CallNumber };

/** An HTTP request of a pod, or its head. */
export type PodRequest = PacketForward | api.RequestRoute;

/** A request of a pod, and what it waits for. */
export type PodRequestNote =
  | { readonly stage: 'key'; readonly question: PodRequest }
  | { readonly stage: 'reply'; readonly question: PodRequest }
  | { readonly stage: 'signature'; readonly question: PodRequest; readonly reply: api.RequestSucceeded['body'] }
  | {
      readonly stage: 'projection';
      readonly question: TokenProject | TokenSign;
      readonly projected: TokenProjected['body'];
    };

/** A pod's request that is passed on to a kubelet. */
export interface KubeletNote {
  readonly stage: 'kubelet';
  readonly question: ContainerFind;
}

/** The note of the processor time for a reply, with the ID of its request. */
export interface AnswerNote {
  readonly answered: number;
}

/** Any note of an API server. */
export type ApiServerNote = ServerCallNote | AnswerNote;

/** The replies to the calls of an API server. */
export type CallReply<M extends Message> = WithNote<M, ServerCallNote>;

/** The end of a call of a webhook: from a pod, from a server outside of the cluster, or without a reply. */
export type WebhookReply = PacketForward | CallReply<ServerResponded | ServerFailed | RequestExpired>;

/** All webhooks that the request with this ID waits for have answered. */
export type WebhooksAnswered = { type: 'webhooks.answered'; id: number };

type ClientRequest =
  | api.ObjectGet
  | api.ObjectList
  | api.ObjectCreate
  | api.ObjectReplace
  | api.ObjectPatch
  | api.ObjectDelete
  | api.ObjectDeleteCollection
  | api.ObjectConnect
  | api.ObjectWatch
  | api.AggregatedGet
  | api.PathCheck
  | api.AccessCheck;

type InternalEvent =
  | WebhooksAnswered
  | { type: 'events.unconverted'; watcher: string }
  /** A change could not be sent to a watcher, so its watch has ended. */
  | { type: 'stream.closed'; from: string; stream: number }
  | { type: 'clock.changed' }
  | { type: 'definitions.due' }
  | { type: 'definitions.settled' }
  | { type: 'memory.exhausted' };

/** What an API server receives, and what it raises itself. */
export type ApiServerEvent =
  | FastForwardSwitched
  | ClientRequest
  | api.ServerDrain
  | api.CacheLag
  | ClientFaultBegin
  | ClientFaultCounted
  | ClientFaultEnd
  | api.RequestRoute
  | ContainerFind
  | TokenProject
  | TokenSign
  | CallReply<etcd.KvRanged | etcd.KvCommitted | etcd.LeaseGranted | etcd.LeaseDescribed | etcd.EtcdRefused>
  | CallReply<api.RequestSucceeded | api.RequestRefused | HealthReported | TokenSigned>
  | CallReply<ContainerFound | ContainerUnfound>
  | WebhookReply
  | etcd.WatchCreated
  | etcd.WatchCompacted
  | etcd.KeyChanged
  | StreamBroken
  | StreamClosed
  | WithNote<WorkDone, AnswerNote>
  | InternalEvent;
