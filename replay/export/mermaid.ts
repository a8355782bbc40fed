/**
 * The Mermaid export of a trace: a sequence diagram of a part of the run.
 *
 * Each pod is a participant, and one stands for all replicas of a component on all nodes. Actors that `--subject`
 * selects are shown one by one. The hops of packets are drawn only if it selects networks or pause containers.
 */

import { REPLY, REQUEST, SYSTEM } from '../../engine/core/envelope.ts';
import { PodNames } from '../../lab/tracks/pod-names.ts';
import { trackGroupOf } from '../../lab/tracks/track-groups.ts';
import { formatDuration } from '../../protocol/flags.ts';
import { matchesSubject } from '../../protocol/subjects.ts';
import { showControls } from '../../protocol/text/control-characters.ts';
import type { FaultRecorded, MessageDelivered, MessageDropped } from '../../protocol/trace/records.ts';
import { type ExportContext, ExportError, type ExportFormat } from './format.ts';
import { resourceOf } from './otlp/resources.ts';
import { isTransport, joinHops } from './packet-journeys.ts';
import { topicOf } from './topics.ts';

/** An arrow. Equal arrows in a row are drawn as one, with their count. */
interface Arrow {
  readonly from: number;
  readonly to: number;
  readonly text: string;
  readonly kind: 'request' | 'reply' | 'message' | 'lost';
  /** The key of the request, which a request and its reply share; empty for other messages. */
  readonly request: string;
  count: number;
}

/** A note across the whole diagram: a fault, or a pause. */
interface Note {
  readonly note: string;
}

/** The most arrows that anybody can read. Mermaid itself refuses texts of more than 50,000 characters. */
const arrowsMax = 200;
/** Pauses without a message that are shown, in s. */
const pauseShownS = 1;

/** Writes a diagram for documents that render Mermaid, such as those on GitHub and GitLab. */
export const mermaid: ExportFormat = {
  about: 'a sequence diagram (Mermaid) of a short period or a few actors',
  endings: ['.mmd', '.mermaid'],
  isDrawn: true,
  *write(records, context) {
    const diagram = new Diagram(context);
    for (const record of diagram.showsHops ? records : joinHops(records)) {
      diagram.pods.addFrom(record);
      if (record.what === 'fault.told' && record.clockMs >= context.fromMs) diagram.addFault(record);
      else if (record.what === 'message.delivered' || record.what === 'message.dropped') diagram.addMessage(record);
    }
    yield* diagram.lines();
  },
};

class Diagram {
  readonly pods = new PodNames();
  readonly showsHops: boolean;
  readonly #context: ExportContext;
  readonly #steps: (Arrow | Note)[] = [];
  /** The participants by label, each with the actors that it stands for. */
  readonly #participants = new Map<string, { readonly number: number; readonly actors: Set<string> }>();
  #arrows = 0;
  #lastMs = 0;

  constructor(context: ExportContext) {
    this.#context = context;
    this.showsHops = context.subjects.some(isTransport);
  }

  addFault({ fault, clockMs }: FaultRecorded): void {
    this.#addPause(clockMs);
    this.#steps.push({
      note: fault.replace(/\.pod\.([\w-]+)/g, (_, uid: string) => `.pod.${this.pods.get(uid)?.name ?? uid}`),
    });
  }

  /** Adds a message, with an arrow for each part of its way. @throws ExportError where there are too many */
  addMessage(record: MessageDelivered | MessageDropped): void {
    const { message, receiver } = record;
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
    const topic = topicOf(body);
    const text = `${type}${topic === '' ? '' : ` ${topic}`}${isLost ? ` (${record.why})` : ''}`;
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

  *lines(): Generator<string> {
    yield 'sequenceDiagram\n';
    for (const [name, { number, actors }] of this.#participants) {
      yield `  participant p${number} as ${escapeText(actors.size > 1 ? `${name} (${actors.size})` : name)}\n`;
    }
    const answeredRequests = this.#answeredRequests();
    const across = this.#participants.size > 1 ? `p0,p${this.#participants.size - 1}` : 'p0';
    for (const step of this.#steps) {
      if ('kind' in step) yield `  ${formatArrow(step, answeredRequests.has(step.request))}\n`;
      else if (this.#participants.size > 0) yield `  Note over ${across}: ${escapeText(step.note)}\n`;
    }
  }

  /**
   * Returns the requests that have an arrow each for request and reply. The server is drawn as active between the two.
   */
  #answeredRequests(): Set<string> {
    const [open, answered] = [new Set<string>(), new Set<string>()];
    for (const step of this.#steps) {
      if (!('kind' in step) || step.count > 1 || step.request === '') continue;
      if (step.kind === 'request') open.add(step.request);
      else if (step.kind === 'reply' && open.delete(step.request)) answered.add(step.request);
    }
    return answered;
  }

  #participant(address: string): number {
    const isChosen = this.#context.subjects.some((subject) => matchesSubject(subject, address));
    const { group, name } = trackGroupOf(address, this.pods);
    const resource = resourceOf(address, this.pods);
    const { 'k8s.pod.name': pod, 'k8s.namespace.name': namespace, 'k8s.pod.uid': uid } = resource.attributes;
    const podLabel =
      this.showsHops || namespace === undefined ? undefined : namespace === 'default' ? pod : `${namespace}/${pod}`;
    const label = podLabel ?? (isChosen ? (name === '' ? group : `${group} ${name}`) : resource.service);
    const participant = this.#participants.get(label) ?? { number: this.#participants.size, actors: new Set() };
    this.#participants.set(label, participant);
    participant.actors.add(podLabel !== undefined ? (uid as string) : isChosen ? address : resource.address);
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

function formatArrow({ from, to, text, kind, count }: Arrow, isAnswered: boolean): string {
  const line = { request: '->>', reply: '-->>', message: '-)', lost: '-x' }[kind];
  const activation = !isAnswered ? '' : kind === 'request' ? '+' : kind === 'reply' ? '-' : '';
  return `p${from}${line}${activation}p${to}: ${escapeText(text)}${count > 1 ? ` ×${count}` : ''}`;
}

/** Escapes the characters that have a meaning in a diagram. */
function escapeText(text: string): string {
  return showControls(text)
    .replace(/[#;<>%]/g, (sign) => `#${sign.charCodeAt(0)};`)
    .replace(/\s+/g, ' ');
}
