/** Chooses the outcome of each changed object of a target: by its findings, by what goes, and by the runs. */

import type { RankedFinding } from '../report/certainty.ts';
import { isHook } from '../sources/deployed-objects.ts';
import { findingsOfHarms } from '../update/harm.ts';
import { findPruned } from '../update/pruned-objects.ts';
import { findRefusals } from '../update/refusals.ts';
import { idOf } from '../update/release.ts';
import { findBrokenLinks } from './broken-links.ts';
import type { ChangedTarget, PlayedChange } from './changed-target.ts';
import { judgeDeletion } from './deletions.ts';
import { judgeAddition, judgeEdit } from './edits.ts';
import {
  type ChangeJudgement,
  changeKeyOf,
  deletionKeyOf,
  foundBeside,
  harmless,
  notJudged,
  notJudgedWith,
  onlyDescribed,
  onlyNamed,
  type Removal,
  unplayedTask,
} from './judgement.ts';
import { roleOf } from './kind-roles.ts';
import type { ObjectChange, RenderedObject } from './object-diff.ts';
import { type Pruning, pruningOf } from './pruning.ts';
import { accountFor, type FieldAccount } from './simulated-fields.ts';
import { findingsAbout, findPlayed, judgeByRuns } from './simulated-objects.ts';

/** A change with its outcome. Where that rests on the runs, or only names the object, it has an account of its fields. */
export interface JudgedChange {
  readonly change: ObjectChange;
  readonly judgement: ChangeJudgement;
  readonly fields?: FieldAccount | undefined;
}

/** Judges the changes of one target. */
export class ChangeJudge {
  /** What an API server refuses of the objects that no check has simulated. */
  readonly refusals: readonly RankedFinding[] = [];
  readonly #target: ChangedTarget;
  readonly #played: readonly PlayedChange[];
  /** By `idOf`, the objects that the deployer deletes although the files still have them. */
  readonly #replaced = new Map<string, Pruning>();
  readonly #brokenLinks: ReadonlyMap<RenderedObject, Removal[]>;

  constructor(target: ChangedTarget, played: readonly PlayedChange[]) {
    this.#target = target;
    this.#played = played;
    const reported = played.flatMap(({ report }) => [...report.findings, ...report.questions]);
    this.#brokenLinks = findBrokenLinks(target, reported);
    const { from, to, changes, input } = target;
    if (from === undefined || to === undefined || input.base === undefined || input.head === undefined) return;
    const { tool } = to.deployer;
    const hooks = new Set(to.hooks.map(idOf));
    for (const id of [...findPruned(from, to)].filter((one) => hooks.has(one)))
      this.#replaced.set(id, { explanation: `It has become a hook, so ${tool} prunes it after it has run the hooks.` });
    const edited = changes.filter(({ action }) => action === 'changed');
    const unplayed = new Set(edited.filter((one) => !findPlayed(one, played)).map(({ subject }) => idOf(subject)));
    const claims = new Set(
      edited.filter(({ subject }) => roleOf(subject.object) === 'claim').map(({ subject }) => idOf(subject)),
    );
    if (unplayed.size + claims.size === 0) return;
    const { harms, questions, recreated } = findRefusals(from, to, [...input.base.manifests, ...input.head.manifests]);
    for (const id of [...recreated].filter((one) => claims.has(one)))
      this.#replaced.set(id, {
        explanation: `The API server refuses the change, so ${tool} deletes it and creates it anew.`,
      });
    const own = [...harms, ...questions].filter(({ subject }) => unplayed.has(idOf(subject)));
    this.refusals = findingsOfHarms('update', own, { application: input.head.application, accepted: input.accepted });
  }

  judge(change: ObjectChange): JudgedChange {
    const played = findPlayed(change, this.#played);
    const { judgement, fields } = judgeByField(change, this.#judgeByKind(change, played), played);
    const withLinks = foundBeside(this.#brokenLinks.get(change.subject) ?? [], judgement);
    return { change, judgement: this.#withReported(change, withLinks, played), fields };
  }

  #withReported(change: ObjectChange, judgement: ChangeJudgement, played: PlayedChange | undefined): ChangeJudgement {
    const reported = change.action === 'deleted' ? [] : this.#findingsAbout(change.subject, played);
    if (reported.length === 0) return judgement;
    if (judgement.outcome === 'finding') return { ...judgement, reported };
    return { outcome: 'finding', removals: [], reported, rest: judgement };
  }

  #findingsAbout(subject: RenderedObject, played: PlayedChange | undefined): string[] {
    const { findings = this.refusals, questions = [], base } = played?.report ?? {};
    const all = base?.verdict === 'missing' ? findings : [...findings, ...questions];
    return findingsAbout(subject, all, this.#target.after.objects);
  }

  #judgeByKind(change: ObjectChange, played: PlayedChange | undefined): ChangeJudgement {
    const target = this.#target;
    const { subject } = change;
    const { kind, metadata } = subject.object;
    const open =
      roleOf(subject.object) === 'pointer' && target.input.surroundings?.openPointers.get(`${kind}/${metadata.name}`);
    if (open) return open;
    const byRuns = this.#judgeByRuns(change, played);
    if (change.action === 'deleted') return this.#judgeDeletion(subject, byRuns);
    if (change.action !== 'changed') return judgeAddition({ subject, target, byRuns });
    const pruning = this.#replaced.get(idOf(subject));
    return pruning ? judgeDeletion({ subject, pruning, target, byRuns }) : judgeEdit({ ...change, target, byRuns });
  }

  #judgeByRuns(change: ObjectChange, played: PlayedChange | undefined): ChangeJudgement {
    if (played !== undefined) return judgeByRuns(change, played);
    const { action, subject } = change;
    if (runsOnce(subject)) return action === 'deleted' ? harmless('it serves no requests') : unplayedTask;
    const key = action === 'deleted' ? deletionKeyOf(subject) : changeKeyOf(subject);
    return notJudged('it is in no target whose workloads were simulated', key, `unread/${this.#target.input.name}`);
  }

  #judgeDeletion(subject: RenderedObject, byRuns: ChangeJudgement): ChangeJudgement {
    const target = this.#target;
    const { name, unread, head } = target.input;
    if (unread !== undefined) return notJudgedWith(unread, `it may be in ${unread}, which could not be read`);
    const pruning = pruningOf(subject, target);
    const judgement =
      'stays' in pruning
        ? harmless(`it stays in the cluster, since ${pruning.stays}`)
        : judgeDeletion({ subject, pruning, target, byRuns });
    const isRemovedApplication = head === undefined && (target.input.base?.application.workloads.length ?? 0) > 0;
    if (!isRemovedApplication || judgement.outcome === 'finding') return judgement;
    return notJudgedWith(name, `it goes with the target ${name}`);
  }
}

/** An object stays simulated only if all its changed fields are. */
function judgeByField(
  change: ObjectChange,
  judgement: ChangeJudgement,
  played: PlayedChange | undefined,
): JudgedChange {
  if (judgement.outcome === 'finding' && judgement.rest !== undefined) {
    const rest = judgeByField(change, judgement.rest, played);
    return { ...rest, judgement: { ...judgement, rest: rest.judgement } };
  }
  const isOnlyNamed = judgement.outcome === 'not-judged' && judgement.keys.length === 0;
  if (!isOnlyNamed && judgement.outcome !== 'simulated') return { change, judgement };
  const fields = accountFor(change, isOnlyNamed ? undefined : played);
  const { simulated, unsimulated } = fields;
  if (simulated.length + unsimulated.length === 0) return { change, judgement: onlyDescribed };
  if (isOnlyNamed || unsimulated.length === 0) return { change, judgement, fields };
  const reason = unsimulated[0]?.length === 0 ? 'it acts in no run' : 'the runs do not depend on all that changes';
  return { change, judgement: onlyNamed(reason), fields };
}

function runsOnce({ object }: RenderedObject): boolean {
  const { restartPolicy } = (object as { spec?: { restartPolicy?: string } }).spec ?? {};
  return object.kind === 'Pod' && (isHook(object) || restartPolicy === 'Never' || restartPolicy === 'OnFailure');
}
