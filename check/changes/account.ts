/** Gives each object that a pull request adds, changes or deletes exactly one outcome, and adds them to a report. */

import type { FieldPath } from '../../cluster/manifests/field-values.ts';
import { listWords } from '../../protocol/text/lists.ts';
import { objectNameOf } from '../../story/application/play/workloads.ts';
import type { ComparedReport } from '../report/base.ts';
import type { RankedFinding } from '../report/certainty.ts';
import type { ChangeResult, UnjudgedPart, UnsimulatedChange } from '../report/check-report.ts';
import { withOpenParts } from '../report/reading-gaps.ts';
import { formatPath } from '../update/changed-paths.ts';
import { withDeployment } from '../update/harm.ts';
import { mention } from '../update/release.ts';
import { ChangeJudge, type JudgedChange } from './change-judge.ts';
import { nameField } from './changed-fields.ts';
import type { ChangedTarget, PlayedChange } from './changed-target.ts';
import { type ChangeJudgement, changeKeyOf, deletionKeyOf, kindKeyOf, type Removal } from './judgement.ts';
import type { ObjectChange, RenderedObject } from './object-diff.ts';
import type { FieldAccount } from './simulated-fields.ts';

/** What goes comes before all other findings. */
const removalWeight = 1e13;
/** The most fields that a report lists for one object. */
const fieldsMax = 20;

/** Returns a report with the outcomes of a target's changes. `played` are the checks that may have simulated them. */
export function withChangedObjects(
  report: ComparedReport,
  target: ChangedTarget,
  played: readonly PlayedChange[],
): ComparedReport {
  const judge = new ChangeJudge(target, played);
  const judged = target.changes.map((change) => judge.judge(change));
  const { accepted } = target.input;
  const reasonFor = (keys: readonly string[]) =>
    keys.flatMap((key) => (Object.hasOwn(accepted, key) ? accepted[key] : []))[0];
  const removals = judged.flatMap(({ change, judgement }) =>
    judgement.outcome === 'finding'
      ? judgement.removals.map((removal) => findingOf(removal, change.subject, reasonFor(removal.keys)))
      : [],
  );
  const withFindings = withDeployment(report, { found: [...removals, ...judge.refusals] });
  const failing = new Set(withFindings.findings.flatMap((one) => (one.accepted === undefined ? one.key : [])));
  const rests = judged.map(({ change, judgement }) => ({ change, judgement: restOf(judgement, failing) }));
  const changes = judged.map((one) => resultOf(one, reasonFor));
  return { ...withOpenParts(withFindings, unjudgedParts(rests, reasonFor)), changes };
}

/** A finding that is accepted, or only a question, must not hide what else is open about its object. */
function restOf(judgement: ChangeJudgement, failing: ReadonlySet<string>): ChangeJudgement {
  if (judgement.outcome !== 'finding' || findingKeysOf(judgement).some((key) => failing.has(key))) return judgement;
  return judgement.rest ?? judgement;
}

function findingKeysOf({ removals, reported }: Extract<ChangeJudgement, { outcome: 'finding' }>): string[] {
  return [...removals.map(({ keys }) => keys[0]), ...reported];
}

type ReasonLookup = (keys: readonly string[]) => string | undefined;

const positionOf = ({ formerPosition, position }: RenderedObject) => formerPosition ?? position;

function findingOf(
  { keys, question, ...sentences }: Removal,
  subject: RenderedObject,
  accepted?: string,
): RankedFinding {
  return {
    key: keys[0],
    scenario: 'update',
    workload: subject.object.metadata.name,
    loss: { kind: 0, harsh: 0 },
    isLasting: true,
    chain: [],
    isAssumed: false,
    ...sentences,
    ...(question !== undefined && { question }),
    object: objectNameOf(subject),
    position: positionOf(subject),
    weight: removalWeight,
    sinceBase: 'new',
    ...(accepted !== undefined && { accepted }),
  };
}

function resultOf({ change, judgement, fields }: JudgedChange, reasonFor: ReasonLookup): ChangeResult {
  const { action, subject } = change;
  const { apiVersion, kind, metadata } = subject.object;
  const described = {
    action,
    object: { apiVersion, kind, ...(metadata.namespace && { namespace: metadata.namespace }), name: metadata.name },
    position: positionOf(subject),
    ...(change.action === 'changed' && { fields: change.paths.slice(0, fieldsMax).map(formatPath) }),
    ...(fields && nameFields(change, fields, reasonFor)),
  };
  switch (judgement.outcome) {
    case 'simulated':
    case 'harmless':
      return { ...described, ...judgement };
    case 'finding':
      return { ...described, outcome: 'finding', findings: findingKeysOf(judgement) };
    case 'not-judged': {
      const { reason, keys } = judgement;
      const accepted = reasonFor(keys);
      return {
        ...described,
        outcome: 'not-judged',
        reason,
        ...(keys[0] !== undefined && { key: keys[0] }),
        ...(accepted !== undefined && { accepted }),
      };
    }
  }
}

/** Fields of several containers or items can have one name. It is simulated only if all of them are. */
function nameFields(
  { action, subject }: ObjectChange,
  account: FieldAccount,
  reasonFor: ReasonLookup,
): Pick<ChangeResult, 'simulated' | 'notSimulated'> {
  const objectKey = action === 'deleted' ? deletionKeyOf(subject) : changeKeyOf(subject);
  const widerKeys = action === 'deleted' ? [] : [objectKey, kindKeyOf(subject)];
  const entryOf = (path: FieldPath): UnsimulatedChange => {
    const { fieldClass, name } = nameField(path);
    const entry = path.length === 0 ? { key: objectKey } : { field: name, key: `field/${fieldClass}` };
    const accepted = reasonFor([entry.key, ...widerKeys]);
    return { ...entry, ...(accepted !== undefined && { accepted }) };
  };
  const open = new Map(account.unsimulated.map(entryOf).map((one) => [one.field, one]));
  const simulated = new Set(account.simulated.flatMap((path) => entryOf(path).field ?? []));
  return { simulated: [...simulated].filter((name) => !open.has(name)), notSimulated: [...open.values()] };
}

const verbs = { added: 'adds', changed: 'edits', deleted: 'deletes' } as const;

/** Returns a part for the objects that have the same reason, and that the same line accepts. */
function unjudgedParts(judged: readonly JudgedChange[], reasonFor: ReasonLookup): UnjudgedPart[] {
  const open = judged.flatMap(({ change, judgement }) => {
    if (judgement.outcome !== 'not-judged' || judgement.isReported) return [];
    const [key] = judgement.keys;
    return key === undefined ? [] : { ...change, key, reason: judgement.reason, accepted: reasonFor(judgement.keys) };
  });
  const groups = Map.groupBy(open, ({ key, action, reason, accepted }) => [key, action, reason, accepted].join('\n'));
  return [...groups.values()].map((same) => {
    const { key, action, subject, reason, accepted } = same[0] as (typeof open)[number];
    const objects = listWords(
      same.map((one) => mention(one.subject)),
      3,
    );
    return {
      name: key.startsWith('unread/') ? key.slice('unread/'.length) : objects,
      key,
      what: `the change ${verbs[action]} ${objects}, and ${reason}`,
      fix: 'review that yourself',
      position: positionOf(subject),
      wasRead: true,
      ...(accepted !== undefined && { accepted }),
    };
  });
}
