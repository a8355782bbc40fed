/**
 * Draws the messages of a second as dots on lines. All components talk through the API servers, so each line is
 * upright. Requests come from below, from their Service to the nodes that answer them.
 */

import type { ClusterSnapshot } from '../../snapshot/cluster-snapshot.ts';
import { colourOf } from '../colours.ts';
import { requestFrame } from '../frames.ts';
import { drawReachedMessage } from './reached-message.ts';

interface Line {
  readonly from: Point;
  readonly to: Point;
  /** Messages, or requests, a second. */
  readonly rate: number;
  readonly kind: 'messages' | 'requests' | 'failures';
  /** How far the line hangs below its ends, in px. */
  readonly sag?: number;
}

interface Point {
  readonly x: number;
  readonly y: number;
}

/** How long a dot is on its way, in ms of the viewer. */
const travelMs = 2200;
/** Where the dots stand for viewers who want no motion. */
const stillPhase = 0.3;

const colours = { messages: 'soft', requests: 'well', failures: 'wrong' } as const;

/** The canvas behind the stage. */
export class MessageLines {
  readonly #canvas: HTMLCanvasElement;
  readonly #context: CanvasRenderingContext2D;
  /** Tells when something on the stage has another size, so that places are read while nothing waits to be laid out. */
  readonly #observer = new ResizeObserver(() => this.#measure());
  readonly #observed = new WeakSet<Element>();
  #snapshot: ClusterSnapshot | undefined;
  #lines: readonly Line[] = [];
  #places: ReadonlyMap<string, DOMRect> = new Map();
  /** How far the dots are on their way. */
  #phase = 0;

  constructor(canvas: HTMLCanvasElement) {
    this.#canvas = canvas;
    this.#context = canvas.getContext('2d')!;
  }

  /** Takes the messages of another moment. */
  update(snapshot: ClusterSnapshot): void {
    this.#snapshot = snapshot;
    const stage = this.#canvas.parentElement!;
    for (const element of [...stage.children, ...stage.querySelectorAll('[data-place]')]) {
      if (this.#observed.has(element)) continue;
      this.#observed.add(element);
      this.#observer.observe(element);
    }
    this.#lines = [...messageLines(snapshot, this.#places), ...requestLines(snapshot, this.#places)];
    requestFrame();
  }

  /**
   * Draws the dots where they are at a moment of the run, which passes at a speed. So they stand still when the time
   * does, and go back with it. With `isStill` they never move.
   */
  draw(nowMs: number, speed: number, isStill: boolean): void {
    this.#phase = isStill ? stillPhase : nowMs / (travelMs * speed);
    this.#draw();
  }

  #draw(): void {
    const context = this.#context;
    context.setTransform(devicePixelRatio, 0, 0, devicePixelRatio, 0, 0);
    context.clearRect(0, 0, this.#canvas.width, this.#canvas.height);
    for (const kind of ['messages', 'requests', 'failures'] as const) {
      const lines = this.#lines.filter((line) => line.kind === kind);
      if (lines.length > 0) this.#drawLines(kind, lines);
    }
    drawReachedMessage(context, this.#places);
  }

  /** Finds the places of all lines anew. */
  #measure(): void {
    const box = this.#canvas.getBoundingClientRect();
    const width = Math.round(box.width * devicePixelRatio);
    const height = Math.round(box.height * devicePixelRatio);
    const isResized = this.#canvas.width !== width || this.#canvas.height !== height;
    if (isResized) {
      this.#canvas.width = width;
      this.#canvas.height = height;
    }
    const places = new Map<string, DOMRect>();
    for (const element of this.#canvas.parentElement!.querySelectorAll<HTMLElement>('[data-place]')) {
      const { x, y, width, height } = element.getBoundingClientRect();
      places.set(element.dataset.place!, new DOMRect(x - box.x, y - box.y, width, height));
    }
    this.#places = places;
    if (this.#snapshot !== undefined) this.update(this.#snapshot);
    // A canvas with a new size is empty.
    if (isResized) this.#draw();
  }

  /** Draws all lines of a kind at once, and then their dots. */
  #drawLines(kind: Line['kind'], lines: readonly Line[]): void {
    const context = this.#context;
    context.strokeStyle = colourOf(colours[kind]);
    context.fillStyle = colourOf(colours[kind]);
    context.globalAlpha = 0.35;
    context.setLineDash(kind === 'failures' ? [3, 3] : []);
    context.beginPath();
    for (const { from, to, sag = 0 } of lines) {
      const middle = (from.y + to.y) / 2 + sag;
      context.moveTo(from.x, from.y);
      context.bezierCurveTo(from.x, middle, to.x, middle, to.x, to.y);
    }
    context.stroke();
    context.globalAlpha = 1;
    context.setLineDash([]);
    if (kind === 'failures') this.#drawCrosses(lines);
    const radius = kind === 'messages' ? 2 : 2.6;
    context.beginPath();
    for (const line of lines) {
      const count = Math.ceil(Math.log2(line.rate + 1));
      for (let i = 0; i < count; i++) {
        const { x, y } = pointOn(line, (this.#phase + i / count + ((line.from.x * 0.137) % 1)) % 1);
        context.moveTo(x + radius, y);
        context.arc(x, y, radius, 0, 2 * Math.PI);
      }
    }
    context.fill();
  }

  /** Ends the lines of requests that fail. */
  #drawCrosses(lines: readonly Line[]): void {
    const context = this.#context;
    context.lineWidth = 2;
    context.beginPath();
    for (const { to } of lines) {
      for (const side of [-1, 1]) {
        context.moveTo(to.x - 4 * side, to.y - 4);
        context.lineTo(to.x + 4 * side, to.y + 4);
      }
    }
    context.stroke();
    context.lineWidth = 1;
  }
}

/** Returns the lines between a component and the API servers, and among the members of etcd. */
function messageLines({ messages }: ClusterSnapshot, places: ReadonlyMap<string, DOMRect>): Line[] {
  const servers = [...places].filter(([place]) => isServer(place)).map(([, box]) => box);
  const [bar] = servers;
  if (bar === undefined) return [];
  const lines: Line[] = [];
  for (const [source, target, rate] of messages) {
    const isUp = isServer(target);
    const place = isUp ? source : target;
    const box = places.get(place);
    if (isMember(source) && isMember(target)) lines.push(...memberLine(places, source, target, rate));
    if (box === undefined || isServer(source) === isUp) continue;
    // Two lines beside each other: requests and answers.
    const x = box.x + box.width / 2 + (isUp ? -3 : 3);
    const isBelow = box.y > bar.y;
    const component = { x, y: isBelow ? box.top : box.bottom };
    const server = { x, y: isBelow ? bar.bottom : bar.top };
    lines.push({ from: isUp ? component : server, to: isUp ? server : component, rate, kind: 'messages' });
  }
  return lines;
}

/** Returns the line between two members of etcd, which hangs below them. */
function memberLine(places: ReadonlyMap<string, DOMRect>, source: string, target: string, rate: number): Line[] {
  const a = places.get(source);
  const b = places.get(target);
  // On a narrow page they may stand one below the other.
  if (a === undefined || b === undefined || a.y !== b.y) return [];
  const side = a.x < b.x ? 1 : -1;
  const from = { x: a.x + a.width / 2 + 12 * side, y: a.bottom };
  const to = { x: b.x + b.width / 2 - 12 * side, y: b.bottom };
  // The line back hangs a little lower, so that both can be seen.
  return [{ from, to, rate, kind: 'messages', sag: 12 + Math.abs(a.x - b.x) / 18 + (side < 0 ? 7 : 0) }];
}

/** Returns the lines between Services and the nodes that answer their requests, or fail to. */
function requestLines({ requests }: ClusterSnapshot, places: ReadonlyMap<string, DOMRect>): Line[] {
  return [...requests].flatMap(([key, counts]) => {
    const service = places.get(`service/${key}`);
    const nodes = counts.at(-1)?.nodes ?? {};
    if (service === undefined) return [];
    return Object.entries(nodes).flatMap(([name, [answered, failed]], i, all): Line[] => {
      const node = places.get(`node/${name}`);
      if (node === undefined) return [];
      const from = { x: service.x + (service.width * (i + 1)) / (all.length + 1), y: service.top };
      const to = { x: node.x + node.width / 2, y: node.bottom + 2 };
      return [
        ...(answered > 0 ? [{ from, to, rate: answered, kind: 'requests' as const }] : []),
        ...(failed > 0 ? [{ from, to: { ...to, y: to.y + 10 }, rate: failed, kind: 'failures' as const }] : []),
      ];
    });
  });
}

function isMember(place: string): boolean {
  return place.includes('.master.etcd.');
}

function isServer(place: string): boolean {
  return place.includes('.master.apiserver.');
}

/** Returns a point on the curve of a line, at a share from 0 to 1. */
function pointOn({ from, to, sag = 0 }: Line, share: number): Point {
  const rest = 1 - share;
  const start = rest ** 3;
  const middle = 3 * rest * share;
  const end = share ** 3;
  const half = (from.y + to.y) / 2 + sag;
  return {
    x: from.x * (start + middle * rest) + to.x * (end + middle * share),
    y: from.y * start + half * middle + to.y * end,
  };
}
