/** A clue is one sign of a call. Several may point to the same call, and the most reliable one counts. */

import type { FilePosition } from '../../../cluster/manifests/manifests.ts';
import type { Origin, ServiceCall } from '../application.ts';
import type { IndexedService, IndexedWorkload } from './parts.ts';
import type { SourceManifest } from './sources.ts';

/** Where a fact was seen. */
export interface FactOrigin {
  readonly source: Origin['source'];
  /** The rule that found it, without commas: `env CART_ADDR`. */
  readonly rule: string;
  /** Finds its position. This takes a while, so it is only done for the clues that count. */
  readonly locate?: () => FilePosition;
}

/** A sign that a workload calls a Service. */
export interface Clue extends FactOrigin {
  readonly from: IndexedWorkload;
  readonly to: IndexedService;
  readonly port?: number | undefined;
  readonly protocol?: ServiceCall['protocol'] | undefined;
  /** The need that the clue itself suggests. */
  readonly need?: ServiceCall['need'] | undefined;
  readonly rate?: number | undefined;
}

/** Returns the origin of something in a manifest. */
export function seenIn(
  manifest: Pick<SourceManifest, 'position' | 'locate' | 'isDumped'>,
  rule: string,
  field = '',
): FactOrigin {
  const locate = () => manifest.locate?.(field) ?? manifest.position;
  return { source: manifest.isDumped ? 'cluster' : 'manifests', rule, locate };
}

/** Returns the origin of a fact. Its detail is the rule, and after a comma the place. */
export function originOf({ source, rule, locate }: FactOrigin): Origin {
  const { file, line } = locate?.() ?? {};
  return { source, detail: file === undefined ? rule : `${rule}, ${file}${line === undefined ? '' : `:${line}`}` };
}

const ranks: Readonly<Record<Origin['source'], number>> = {
  telemetry: 0,
  cluster: 2,
  manifests: 2,
  compose: 4,
  guess: 6,
  // What the team has corrected is applied to the call afterwards. This clue only keeps the call.
  team: 8,
};

/** Returns the calls that clues show: the best clue of each, with the port and protocol of others where it has none. */
export function bestClues(clues: readonly Clue[]): Clue[] {
  // A clue with a reservation counts less than any other that was seen.
  const rankOf = ({ source, need }: Clue) =>
    Math.max(ranks[source], source !== 'telemetry' && (need === 'unsure' || need === 'at-start') ? 5 : 0);
  const best = new Map<string, Clue>();
  for (const clue of clues.toSorted((a, b) => rankOf(a) - rankOf(b))) {
    // A clue that names a workload, and no Service, fits each of its Services.
    const other = clue.to.parts[0]?.services.find((one) => best.has(`${clue.from.name} ${one.name}`));
    const isVague = clue.source === 'compose' || clue.source === 'guess' || clue.rule.startsWith('NetworkPolicy');
    const key = `${clue.from.name} ${(isVague ? (other ?? clue.to) : clue.to).name}`;
    const better = best.get(key) ?? clue;
    const { port = clue.port, protocol = clue.protocol, rate = clue.rate } = better;
    // Only Compose can say that a call is optional, whichever clue shows the call best.
    const need = better.need ?? (clue.need === 'optional' ? clue.need : undefined);
    best.set(key, { ...better, port, protocol, rate, need });
  }
  return [...best.values()];
}
