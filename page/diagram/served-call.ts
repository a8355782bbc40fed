/** One request to a Service, whatever its result: its connection, its answer, and the calls that its server makes for it. */

import { messageId } from '../../protocol/message.ts';
import type { Packet } from '../../protocol/messages/network.ts';
import type { Service } from '../../protocol/objects.ts';
import { RecentMap } from '../../replay/export/recent-map.ts';
import { CausedEvents, eventIdOf } from '../../trace/causality.ts';
import { messageOf } from '../../trace/record-filter.ts';
import type { DiagramSource } from './diagram-source.ts';
import type { RunObjects } from './run-objects.ts';
import { inSlices, type SlicedWork } from './sliced-work.ts';
import type { DiagramSubject } from './subjects.ts';

/** How long an answer is looked for, in ms. */
const patienceMs = 60_000;

/** For `NAME.NAMESPACE`, a request to the short name counts too, if it goes to that Service and not to its namesake. */
function hostTest(wanted: string, objects: RunObjects): (host: string, packet: Packet, client: string) => boolean {
  const [name, namespace] = wanted.split('.');
  const service = objects.all.get(`services ${namespace}/${name}`)?.value as Service | undefined;
  return (hostAndPort, { dst, originalDst = dst }, client) => {
    const [host] = hostAndPort.split(':');
    if (`${host}.`.startsWith(`${wanted}.`)) return true;
    if (service === undefined || host !== name) return false;
    const { clusterIP } = service.spec;
    return clusterIP === 'None'
      ? objects.topicOfActor(client).startsWith(`pods ${namespace}/`)
      : originalDst.ip === clusterIP;
  };
}

/** Finds the first request to a host from a time on. @throws Error if there is none */
export function* callSubject(
  host: string,
  fromMs: number,
  source: DiagramSource,
  objects: RunObjects,
): SlicedWork<DiagramSubject> {
  const isToHost = hostTest(host, objects);
  /** By connection, the packets that have opened it. Only its first request gets them. */
  const openings = new RecentMap<string, string[]>(5_000);
  const ids = new Set<string>();
  /** By exchange, the actor that has got its request last. */
  const servers = new Map<string, string>();
  let first: { client: string; exchange: string; effects: CausedEvents; title: string } | undefined;
  let endMs = Number.POSITIVE_INFINITY;
  let isEnded = false;
  let isOverdue = false;
  let isShared = false;
  yield* inSlices(
    source.records.from(0),
    ({ record }) => {
      isOverdue = record.clockMs > endMs;
      return isEnded || isOverdue;
    },
    ({ record }) => {
      const isEffect = first?.effects.has(record);
      const message = messageOf(record);
      if (message?.type !== 'packet.forward' || typeof message.body !== 'object') return;
      const { flow, exchange: number, payload } = message.body as Packet;
      const exchange = `${flow} ${number}`;
      if (payload.kind === 'open' || payload.kind === 'accepted') {
        openings.set(flow, [...(openings.get(flow) ?? []), messageId(message)]);
        return;
      }
      const isByServer = [...servers.values()].includes(message.from);
      if (payload.kind === 'request' && record.what === 'message.sent') {
        const isWanted =
          record.clockMs >= source.beginMs + fromMs && isToHost(payload.host, message.body as Packet, message.from);
        if (first === undefined && isWanted) {
          const title = `${payload.method} ${payload.host}${payload.path}`;
          first = { client: message.from, exchange, effects: new CausedEvents(message), title };
          endMs = record.clockMs + patienceMs;
        }
        if (exchange === first?.exchange || (isByServer && isEffect)) {
          servers.set(exchange, '');
          for (const id of openings.get(flow) ?? []) ids.add(id);
        }
        openings.delete(flow);
      }
      if (!servers.has(exchange)) {
        isShared ||= isByServer;
        return;
      }
      ids.add(messageId(message));
      if (record.what !== 'message.delivered') return;
      servers.set(exchange, payload.kind === 'request' ? record.receiver : '');
      isEnded = exchange === first?.exchange && record.receiver === first.client;
    },
  );
  if (first === undefined) throw new Error(`No request to ${host} was recorded after this moment.`);
  const shared = isShared ? 'A server had other work at the same time, so its calls may be mixed up.' : undefined;
  return {
    is: 'call',
    title: first.title,
    has: (record) => ids.has(eventIdOf(record) ?? ''),
    awaitsAnswer: !isEnded && !isOverdue,
    caveat: isEnded ? shared : 'No answer was recorded.',
  };
}
