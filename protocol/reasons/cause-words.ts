/**
 * The words for the causes that several views can find: a run's table, a trace, the page's graph and `troupe check`. Each
 * is a sentence without a full stop, to which a view adds the details that it knows.
 */

import type { FailureKind } from '../messages/traffic.ts';
import { type Bottleneck, bottleneckOf, type Cause, type CauseCode } from './cause.ts';

function causesIn(verb: (present: string, past: string) => string) {
  const is = verb('is', 'was');
  const has = verb('has', 'had');
  const cause = (code: CauseCode, topic: string, text: string): Cause => ({ code, topic, text });
  return {
    bottleneck: (code: Bottleneck, name: string) =>
      cause(code, 'wait', `Requests ${verb('wait', 'waited')} for ${bottleneckOf(code, name).text}`),
    hung: (server?: string) =>
      cause('hung', 'program', `${server ? `The program of ${server}` : 'Its program'} ${verb('hangs', 'hung')}`),
    httpError: (server: string, status: number | string) =>
      cause('http-error', 'status', `${server} ${verb('answers', 'answered')} with HTTP ${status}`),
    /** `why` is from the proxy's own note. */
    notPassedOn: (proxy: string, why: string) => cause('proxy', 'refusal', `${proxy} ${why}`),
    refused: (server: string) => cause('route', 'refused', `${server} ${verb('refuses', 'refused')} the connection`),
    closed: (server: string) => cause('route', 'closed', `${server} ${verb('closes', 'closed')} the connection`),
    unresolved: (name: string) => cause('dns', 'name', `The name ${name} ${is} not resolved`),
    nodeDown: (node: string) => cause('node-down', 'power', `${node} ${is} down`),
    noEndpoints: (service: string) => cause('no-endpoints', 'lost', `${service} ${has} no ready endpoint`),
    staleEndpoint: (pod: string) => cause('endpoints', 'stale', `${pod} ${verb('stays', 'stayed')} in the endpoints`),
    keptConnection: (client: string, pod: string) =>
      cause('client', 'connection', `${client} ${verb('keeps', 'kept')} its connection to ${pod}`),
    shortTimeout: (caller: string) =>
      cause('client', 'timeout', `The timeout of ${caller} ${verb('leaves', 'left')} too little room`),
    earlyRequests: cause(
      'starting',
      'requests',
      `New pods ${verb('get', 'got')} requests before they ${verb('listen', 'listened')}`,
    ),
    lateRequests: cause(
      'terminating',
      'requests',
      `Old pods ${verb('stop', 'stopped')} while they still ${verb('get', 'got')} requests`,
    ),
    oneAtATime: (workload: string) =>
      cause('rollout', 'order', `${workload} ${verb('starts', 'started')} no new pod until the old one ${is} gone`),
    barePod: (pod: string) => cause('replicas', 'bare', `${pod} ${is} a bare pod, which nothing replaces`),
    tolerated: (pod: string) =>
      cause(
        'replicas',
        'toleration',
        `${pod} ${is} not replaced while it ${verb('tolerates', 'tolerated')} its unreachable node`,
      ),
    notAdmitted: (workload: string) =>
      cause('admission', 'pod', `${workload} ${verb('cannot', 'could not')} create a pod`),
    strictBudget: (name: string) =>
      cause('budget', 'strict', `The disruption budget ${name} ${verb('allows', 'allowed')} no eviction`),
    overlappingBudgets: (names: string) =>
      cause('budget', 'overlap', `The disruption budgets ${names} ${verb('overlap', 'overlapped')}`),
  };
}

/** For what is so now, or each time. */
export const presentCauses = causesIn((present) => present);
/** For what happened in a run. */
export const pastCauses = causesIn((_, past) => past);

/** Returns a cause with more words at its end. */
export function detailed(cause: Cause, detail: string): Cause {
  return { ...cause, text: cause.text + detail };
}

/** Returns the words of a cause for the inside of a sentence. */
export function clauseOf({ text }: Pick<Cause, 'text'>): string {
  return text.replace(/^[A-Z](?=[a-z]* )/, (letter) => letter.toLowerCase());
}

/** Says how requests have failed, in words that complete "the request" or "requests". */
export function describeFailureKind(kind: FailureKind, isPlural: boolean): string {
  return {
    timeout: 'timed out',
    refused: `${isPlural ? 'were' : 'was'} refused or reset`,
    unreachable: 'could not reach the server',
    dns: 'failed in DNS',
    'no-port': 'found no free local port',
    'http-error': 'got a server error',
    'client-error': 'got a client error',
  }[kind];
}
