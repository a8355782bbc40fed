/**
 * The Mermaid export of a trace: a sequence diagram of a part of the run.
 *
 * Each pod and each actor of an add-on is a participant, and one stands for all replicas of a component on all nodes. Actors that `--subject`
 * selects are shown one by one. The hops of packets are drawn only if it selects networks or pause containers.
 */

import { addonActorName, isBetweenOwnActors } from '../../cluster/addons/addon-at.ts';
import { REPLY, REQUEST, SYSTEM } from '../../engine/core/envelope.ts';
import { PodNames } from '../../lab/runs/tracks/pod-names.ts';
import { trackGroupOf } from '../../lab/runs/tracks/track-groups.ts';
import { formatDuration } from '../../protocol/flags.ts';
import { messageId } from '../../protocol/message.ts';
import { matchesSubject } from '../../protocol/subjects.ts';
import type { MessageDelivered, MessageDropped, TimerFired } from '../../protocol/trace/records.ts';
import { phraseOfWait } from '../../protocol/words/actor-words.ts';
import { phraseOfMessage, phraseOfOwnMessage } from '../../protocol/words/message-words.ts';
import type { FaultMoment } from '../../trace/recorded-fault.ts';
import { type ExportContext, ExportError, type ExportFormat } from './format.ts';
import { resourceOf } from './otlp/resources.ts';
import { isTransport, joinHops } from './packet-journeys.ts';
import { RecentMap } from './recent-map.ts';
import {
  type DiagramArrow,
  type DiagramNote,
  mermaidLines,
  pastedArrowsMax,
  type SequenceDiagram,
} from './sequence-diagram.ts';
import { timerNameOf } from './timer-names.ts';
import { nameOfTopic, topicOf } from './topics.ts';

/** An arrow. Equal arrows in a row are drawn as one, with their count. */
interface Arrow extends DiagramArrow {
  /** The key of the request, which a request and its reply share; empty for other messages. */
  readonly request: string;
  count: number;
}

/** The most arrows of any diagram. Mermaid itself refuses texts of more than 50,000 characters. */
const arrowsMax = 200;
/** Pauses without a message that are shown, in s. */
const pauseShownS = 1;

/** Writes a diagram for documents that render Mermaid, such as those on GitHub and GitLab. */
export const mermaid: ExportFormat = {
  about: 'a sequence diagram (Mermaid) of a short period or a few actors',
  endings: ['.mmd', '.mermaid'],
  isDrawn: true,
  lacksStates: true,
  *write(records, context) {
    const diagram = new Diagram(context);
    // Each host tells its own part of a fault, and none an outage. The outline has both, once.
    const moments =
      context.header?.source === 'hosts'
        ? context.moments.filter(({ atMs }) => atMs >= context.fromMs).sort((a, b) => a.atMs - b.atMs)
        : undefined;
    const addMoments = (untilMs: number) => {
      while (moments?.[0] !== undefined && moments[0].atMs <= untilMs) diagram.addFault(moments.shift() as FaultMoment);
    };
    for (const record of diagram.showsHops ? records : joinHops(records)) {
      diagram.pods.addFrom(record);
      addMoments(record.clockMs);
      if (record.what === 'fault.told' && !moments && record.clockMs >= context.fromMs)
        diagram.addFault({ what: record.fault, atMs: record.clockMs });
      else if (record.what === 'message.delivered' || record.what === 'message.dropped') diagram.addMessage(record);
      else if (record.what === 'timer.fired' && context.isCausal) {
        diagram.addWait(record);
        diagram.addTime(messageId({ from: record.address, seq: record.seq }), record.clockMs);
      }
    }
    addMoments(context.toMs);
    yield* mermaidLines(diagram.finish());
  },
};

class Diagram {
  readonly pods = new PodNames();
  readonly showsHops: boolean;
  readonly #context: ExportContext;
  readonly #steps: (Arrow | DiagramNote)[] = [];
  /** The participants by label, each with the actors that it stands for. */
  readonly #participants = new Map<string, { readonly number: number; readonly actors: Set<string> }>();
  readonly #times = new RecentMap<string, number>();
  #arrows = 0;
  #lastMs = 0;

  constructor(context: ExportContext) {
    this.#context = context;
    this.showsHops = context.subjects.some(isTransport);
  }

  addFault({ what, atMs }: FaultMoment): void {
    this.#addPause(atMs);
    this.#steps.push({
      note: what.replace(/\.pod\.([\w-]+)/g, (_, uid: string) => `.pod.${this.pods.get(uid)?.name ?? uid}`),
    });
  }

  /** Adds a message, with an arrow for each part of its way. @throws ExportError where there are too many */
  addMessage(record: MessageDelivered | MessageDropped): void {
    const { message, receiver } = record;
    if (this.#context.isCausal) this.addTime(messageId(message), record.clockMs);
    if (message.role === SYSTEM) return;
    // Nobody knows on which part a message was lost.
    const via = record.what === 'message.dropped' || !this.showsHops ? [] : (message.options?.via ?? []);
    const places = [message.from, ...via, receiver].map((address) => this.#participant(address));
    for (const [i, to] of places.slice(1).entries()) this.#addArrow(record, places[i] as number, to);
  }

  #addArrow(record: MessageDelivered | MessageDropped, from: number, to: number): void {
    const { message, receiver, clockMs } = record;
    const { role, type, body, request } = message;
    const isLost = record.what === 'message.dropped';
    if (from === to && !isLost) return;
    const kind = isLost ? 'lost' : role === REQUEST ? 'request' : role === REPLY ? 'reply' : 'message';
    const { effectOf, words } = this.#context;
    const effect = isLost ? undefined : effectOf?.(messageId(message));
    const isOwn = isBetweenOwnActors(this.#context.header?.cluster?.addons, message.from, receiver);
    const phrase = isOwn
      ? phraseOfOwnMessage(type, body, words)
      : `${effect ?? phraseOfMessage(type, body, nameOfTopic(topicOf(body)), words)} [${type}]`;
    const text = `${phrase}${isLost ? ` (${record.why})` : ''}`;
    this.#addPause(clockMs);
    const last = this.#steps.at(-1);
    if (
      last !== undefined &&
      'kind' in last &&
      last.from === from &&
      last.to === to &&
      last.text === text &&
      last.kind === kind
    ) {
      last.count++;
      return;
    }
    if (++this.#arrows > arrowsMax) throw this.#tooMany(clockMs);
    const key = `${role === REPLY ? receiver : message.from} ${request}`;
    this.#steps.push({ from, to, text, kind, request: request > 0 ? key : '', count: 1 });
  }

  /** Adds a timer that was set at least a second before, as a wait of its actor. */
  addWait({ address, timer, causeFrom, causeSeq, clockMs }: TimerFired): void {
    const sinceMs = this.#times.get(messageId({ from: causeFrom, seq: causeSeq }));
    if (sinceMs === undefined || clockMs - sinceMs < pauseShownS * 1000) return;
    const phrase = phraseOfWait(address, timerNameOf(timer), { own: this.#context.words });
    const note = `${formatDuration(Math.round((clockMs - sinceMs) / 100) * 100)}: ${phrase}`;
    const lane = this.#participant(address);
    const last = this.#steps.at(-1);
    if (last === undefined || !('note' in last) || last.note !== note || last.lane !== lane)
      this.#steps.push({ note, lane });
    this.#lastMs = clockMs;
  }

  /** Remembers when a message arrived or a timer fired: a timer that it sets waits from then on. */
  addTime(id: string, clockMs: number): void {
    this.#times.set(id, clockMs);
  }

  /** Returns the diagram. One that is too long to paste loses the messages of etcd, unless they were selected. */
  finish(): SequenceDiagram {
    const names = [...this.#participants].map(([name, { actors }]) =>
      actors.size > 1 ? `${name} (${actors.size})` : name,
    );
    const { isSelective, warn } = this.#context;
    const etcd = this.#arrows > pastedArrowsMax && !isSelective ? this.#participants.get('etcd')?.number : undefined;
    const kept = this.#steps.filter(
      (step) => etcd === undefined || ('kind' in step ? step.from !== etcd && step.to !== etcd : step.lane !== etcd),
    );
    const count = kept.filter((step) => 'kind' in step).length;
    if (etcd !== undefined)
      warn('the messages of etcd are left out to shorten the diagram; --subject or --type selects them');
    if (count > pastedArrowsMax * 1.2)
      warn(
        `the diagram has ${count} arrows, and about ${pastedArrowsMax} are easy to read; narrow it with --start, --until, --subject or --type`,
      );
    const answered = this.#answeredRequests();
    const moved = (lane: number) => (etcd !== undefined && lane > etcd ? lane - 1 : lane);
    const steps = kept.map((step) => {
      if (!('kind' in step)) return step.lane === undefined ? step : { ...step, lane: moved(step.lane) };
      const { from, to, text, kind, count, request } = step;
      return {
        from: moved(from),
        to: moved(to),
        kind,
        text: count > 1 ? `${text} ×${count}` : text,
        isPaired: answered.has(request),
      };
    });
    return { lanes: names.filter((_, lane) => lane !== etcd), steps };
  }

  /**
   * Returns the requests that have an arrow each for request and reply. The server is drawn as active between the two.
   */
  #answeredRequests(): Set<string> {
    const open = new Set<string>();
    const answered = new Set<string>();
    for (const step of this.#steps) {
      if (!('kind' in step) || step.count > 1 || step.request === '') continue;
      if (step.kind === 'request') open.add(step.request);
      else if (step.kind === 'reply' && open.delete(step.request)) answered.add(step.request);
    }
    return answered;
  }

  #ownNameOf(address: string): string | undefined {
    return addonActorName(this.#context.header?.cluster?.addons, address);
  }

  #participant(address: string): number {
    const own = this.#ownNameOf(address);
    const isChosen = this.#context.subjects.some((subject) => matchesSubject(subject, address));
    const { group, name } = trackGroupOf(address, this.pods);
    const resource = resourceOf(address, this.pods);
    const { 'k8s.pod.name': pod, 'k8s.namespace.name': namespace, 'k8s.pod.uid': uid } = resource.attributes;
    const podLabel =
      this.showsHops || namespace === undefined ? undefined : namespace === 'default' ? pod : `${namespace}/${pod}`;
    const label = own ?? podLabel ?? (isChosen ? (name === '' ? group : `${group} ${name}`) : resource.service);
    const participant = this.#participants.get(label) ?? { number: this.#participants.size, actors: new Set() };
    this.#participants.set(label, participant);
    participant.actors.add(
      own !== undefined ? own : podLabel !== undefined ? (uid as string) : isChosen ? address : resource.address,
    );
    return participant.number;
  }

  #addPause(clockMs: number): void {
    const pauseS = (clockMs - this.#lastMs) / 1000;
    if (this.#lastMs > 0 && pauseS >= pauseShownS) this.#steps.push({ note: `${pauseS.toFixed(1)} s later` });
    this.#lastMs = clockMs;
  }

  #tooMany(clockMs: number): ExportError {
    const { zeroMs, fromMs } = this.#context;
    const [from, to] = [fromMs, clockMs].map((ms) => Math.floor(ms - zeroMs)) as [number, number];
    const first =
      to > from
        ? ` (--start ${formatDuration(from)} --until ${formatDuration(to)} selects the first ${arrowsMax})`
        : '';
    const problem = `has more messages in that range than the ${arrowsMax} that fit in a sequence diagram`;
    return new ExportError(problem, `narrow it with --start and --until${first}, --subject or --type`);
  }
}
