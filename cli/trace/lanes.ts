/** The columns of a sequence diagram: which addresses belong to each, and how wide they are. */

import { matchesSubject } from '../../protocol/subjects.ts';

/** A column, for all addresses that match one of its patterns. */
export interface Lane {
  readonly name: string;
  readonly patterns: readonly string[];
}

/** The column for all addresses that match no other one. */
const otherLane: Lane = { name: 'others', patterns: ['>'] };

/** The default columns, one for each component: a kubelet with its pod workers, a pod with its containers. */
const componentLanes: readonly Lane[] = [
  { name: 'clients', patterns: ['*.client.>'] },
  ...['etcd', 'apiserver', 'scheduler', 'controller-manager'].map((name) => {
    return { name, patterns: [`*.master.${name}`, `*.master.${name}.>`] };
  }),
  { name: 'kubelets', patterns: [...nodeAgentPatterns('kubelet'), '*.node.*.pod.*', '*.node.*.pod.*.worker.>'] },
  { name: 'runtimes', patterns: nodeAgentPatterns('runtime') },
  { name: 'pods', patterns: ['*.node.*.pod.*.pause', '*.node.*.pod.*.container.>'] },
  { name: 'networks', patterns: nodeAgentPatterns('network') },
  { name: 'kube-proxies', patterns: nodeAgentPatterns('kube-proxy') },
  { name: 'dns', patterns: ['*.master.dns', '*.master.dns.>'] },
  { name: 'registry', patterns: ['*.registry'] },
  otherLane,
];

function nodeAgentPatterns(name: string): string[] {
  return [`*.node.*.${name}`, `*.node.*.${name}.>`];
}

/**
 * Parses columns: `NAME=PATTERN`, a pattern alone, or the name of a component. Without any, returns all components.
 */
export function parseLanes(texts: readonly string[], patternsOf: (subject: string) => string[]): readonly Lane[] {
  if (texts.length === 0) return componentLanes;
  return texts.map((text) => {
    const lane = componentLanes.find(({ name }) => name === text);
    if (lane !== undefined) return lane;
    const [, name = text, pattern = text] = /^([^=]+)=(.+)$/.exec(text) ?? [];
    return { name, patterns: patternsOf(pattern) };
  });
}

/** More actors of add-ons, such as one on each of many nodes, stay among the others. */
const ownLanesMax = 12;

/** Maps addresses to columns. */
export class Lanes {
  readonly #lanes: readonly Lane[];
  readonly #ownNameOf: (address: string) => string | undefined;
  readonly #indexes = new Map<string, number>();

  /** `ownNameOf` names the actors of users' add-ons. Each that is needed gets a column of its own. */
  constructor(lanes: readonly Lane[], ownNameOf: (address: string) => string | undefined = () => undefined) {
    this.#ownNameOf = ownNameOf;
    this.#lanes = lanes.includes(otherLane) ? lanes : [...lanes, otherLane];
  }

  /** Returns the index of the first column that an address matches. */
  indexOf(address: string): number {
    let index = this.#indexes.get(address);
    if (index === undefined) {
      index = this.#lanes.findIndex(({ patterns }) => patterns.some((pattern) => matchesSubject(pattern, address)));
      this.#indexes.set(address, index);
    }
    return index;
  }

  /** Returns whether an address matches only the last column, which is for all others. */
  isInOthers(address: string): boolean {
    return this.#lanes[this.indexOf(address)] === otherLane;
  }

  /** Returns only the columns that these addresses need. A later address without a column goes to the last one. */
  neededFor(addresses: Iterable<string>): Lanes {
    const all = [...new Set(addresses)].sort();
    const own = Map.groupBy(
      all.filter((one) => this.isInOthers(one) && this.#ownNameOf(one)),
      this.#ownNameOf,
    );
    const ownLanes = own.size > ownLanesMax ? [] : [...own].map(([name = '', patterns]) => ({ name, patterns }));
    const indexes = new Set(all.map((address) => this.indexOf(address)));
    const needed = this.#lanes.filter((lane, index) => indexes.has(index) && lane !== otherLane);
    return new Lanes([...needed, ...ownLanes]);
  }

  get names(): string[] {
    return this.#lanes.map(({ name }) => name);
  }
}

/** The least characters from one column to the next, and between two names. */
const widthMin = 4;
const gap = 2;

/** Returns the width of each column in characters, for a given room. */
export function laneWidth(names: readonly string[], room: number): number {
  const widest = Math.max(...names.map(({ length }) => length)) + gap;
  return Math.max(widthMin, Math.min(widest, Math.floor(room / names.length)));
}

/** Returns header lines, with each name above its column. Names longer than the width are spread over several lines. */
export function laneHeader(names: readonly string[], width: number): string[] {
  const rows = Math.ceil((Math.max(...names.map(({ length }) => length)) + gap) / width);
  return Array.from({ length: Math.min(rows, names.length) }, (_, row) => {
    const named = names.map((name, i) => (i % rows === row ? name.padEnd(rows * width) : ''));
    return ' '.repeat(row * width) + named.join('').trimEnd();
  });
}
