/** The one outcome that each changed object gets, and the keys with which a team accepts it. */

import { kindIdOf, objectIdOf, type RenderedObject } from './object-diff.ts';

/** Something that an update takes away, although it may still be needed. */
export interface Removal {
  /** The first is printed. Any of them accepts it. */
  readonly keys: readonly [string, ...string[]];
  readonly headline: string;
  readonly explanation: string;
  readonly advice: string;
  readonly question?: string | undefined;
}

/** What the check has to say about a changed object. Each `reason` is a clause that begins in lower case. */
export type ChangeJudgement =
  | { readonly outcome: 'simulated' }
  | { readonly outcome: 'harmless'; readonly reason: string }
  /** `reported` are the keys of findings that the report has anyway. `rest` is the outcome once all are accepted. */
  | {
      readonly outcome: 'finding';
      readonly removals: readonly Removal[];
      readonly reported: readonly string[];
      readonly rest?: ChangeJudgement;
    }
  | OpenJudgement;

/** The outcome of a change that nothing has judged. */
interface OpenJudgement {
  readonly outcome: 'not-judged';
  readonly reason: string;
  /** The check does not pass until the team accepts one of these. Without any, the object is only named. */
  readonly keys: readonly string[];
  /** Whether the report has a part under its first key anyway. */
  readonly isReported?: true;
}

export const simulated: ChangeJudgement = { outcome: 'simulated' };

/** Returns the judgement of a change that takes neither traffic nor data away. */
export function harmless(reason: string): ChangeJudgement {
  return { outcome: 'harmless', reason };
}

/** Returns the judgement of a change that takes something away. */
export function found(...removals: Removal[]): ChangeJudgement {
  return { outcome: 'finding', removals, reported: [] };
}

/** Returns the judgement of an edit that may take something away, and has another outcome apart from that. */
export function foundBeside(removals: readonly Removal[], rest: ChangeJudgement): ChangeJudgement {
  if (removals.length === 0) return rest;
  if (rest.outcome === 'finding') return { ...rest, removals: [...removals, ...rest.removals] };
  return { outcome: 'finding', removals, reported: [], rest };
}

/** Returns the judgement of a change that is not simulated, and keeps the check from passing. */
export function notJudged(reason: string, ...keys: [string, ...string[]]): ChangeJudgement {
  return { outcome: 'not-judged', reason, keys };
}

/** Returns the judgement of a change within a target or a chart that the report names as not judged. */
export function notJudgedWith(part: string, reason: string): ChangeJudgement {
  return { outcome: 'not-judged', reason, keys: [`unread/${part}`], isReported: true };
}

/** Returns the judgement of a change that is not simulated, and only named in the report. */
export function onlyNamed(reason: string): ChangeJudgement {
  return { outcome: 'not-judged', reason, keys: [] };
}

export const onlyDescribed = harmless(
  'only labels and annotations change that describe it, or tell the deployer how to apply it',
);

export const unplayedTask = onlyNamed('the programs of Jobs and hooks are not simulated');

/** Accepts the deletion of one object: `delete/shop/persistentvolumeclaim/backups`. */
export const deletionKeyOf = (one: RenderedObject) => `delete/${objectIdOf(one)}`;

/** Accepts the changes of one object, but not its deletion: `change/shop/ingress/web`. */
export const changeKeyOf = (one: RenderedObject) => `change/${objectIdOf(one)}`;

/** Accepts the changes of all objects of a kind, but no deletion: `change/cluster.postgresql.cnpg.io`. */
export const kindKeyOf = (one: RenderedObject) => `change/${kindIdOf(one)}`;
