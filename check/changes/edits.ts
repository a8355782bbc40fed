/** Judges an object that an update changes or adds, by the role of its kind. */

import { valueAt } from '../../cluster/manifests/field-path.ts';
import type { FieldPath } from '../../cluster/manifests/field-values.ts';
import { deepEqual } from '../../protocol/deep-equal.ts';
import { matchesLabels, selectorFromLabelSelector } from '../../protocol/kubernetes/selectors/label-selectors.ts';
import { listOf, objectsOf, textOf } from '../../protocol/kubernetes/tables/fields.ts';
import type { NetworkPolicy } from '../../protocol/objects.ts';
import { listWords } from '../../protocol/text/lists.ts';
import { formatPath } from '../update/changed-paths.ts';
import { generatedBy, generatedKeysOf } from '../update/generated-objects.ts';
import { mention } from '../update/release.ts';
import { isDescriptive } from './changed-fields.ts';
import type { ChangedTarget } from './changed-target.ts';
import {
  type ChangeJudgement,
  changeKeyOf,
  deletionKeyOf,
  foundBeside,
  harmless,
  kindKeyOf,
  notJudged,
  onlyDescribed,
  onlyNamed,
  type Removal,
  unplayedTask,
} from './judgement.ts';
import { type KindRole, roleOf } from './kind-roles.ts';
import { describeLost, findLostAddresses } from './lost-addresses.ts';
import { findLostData } from './lost-claims.ts';
import { judgedByItsObjects, judgePointerEdit } from './moved-pointers.ts';
import { findDependents, findMissedKeys, judgeMissing } from './needed-objects.ts';
import type { RenderedObject } from './object-diff.ts';
import { dataKeysIn, mayBeSame, podOf, referenceTo, writtenNamespaceOf } from './object-index.ts';
import { judgePermissions } from './permissions.ts';

/** A new object, and what is known about it. */
export interface Addition {
  readonly subject: RenderedObject;
  readonly target: ChangedTarget;
  /** What the runs with it have shown. */
  readonly byRuns: ChangeJudgement;
}

/** The same for a new version of an object. */
export interface ObjectEdit extends Addition {
  readonly before: RenderedObject;
  readonly paths: readonly FieldPath[];
}

/** What a role's objects get when they are added, and when they are changed. */
interface EditRules {
  readonly added: (addition: Addition) => ChangeJudgement;
  readonly changed: (edit: ObjectEdit) => ChangeJudgement;
}

const asSimulated = ({ byRuns }: Addition) => byRuns;
const asNew = () => harmless('it is new, and takes nothing away');
const always = (judgement: ChangeJudgement): EditRules => ({ added: () => judgement, changed: () => judgement });

const rules: Readonly<Record<KindRole, EditRules>> = {
  workload: { added: asSimulated, changed: judgeWorkload },
  rule: { added: judgeNewRule, changed: asSimulated },
  task: { added: () => unplayedTask, changed: (edit) => judgeWorkload({ ...edit, byRuns: unplayedTask }) },
  service: { added: asSimulated, changed: (edit) => foundBeside(removedAddresses(edit), judgeService(edit)) },
  route: { added: asSimulated, changed: (edit) => foundBeside(removedAddresses(edit), judgeRoute(edit)) },
  settings: { added: judgeNewSettings, changed: judgeSettings },
  generator: { added: asNew, changed: judgeGenerator },
  account: { added: asNew, changed: () => onlyNamed('the identities and credentials of pods are not simulated') },
  permission: {
    added: asNew,
    changed: ({ before, subject, target }) => judgePermissions(before, subject, target, changeKeyOf(subject)),
  },
  claim: { added: asNew, changed: () => harmless('it keeps its volume') },
  volume: { added: asNew, changed: judgeUnknown },
  namespace: { added: asNew, changed: judgeNamespace },
  definition: { added: asNew, changed: judgeDefinition },
  pointer: { added: () => judgedByItsObjects, changed: ({ before, subject }) => judgePointerEdit(before, subject) },
  source: always(harmless('the objects that are deployed from it are judged one by one')),
  observer: always(harmless('it carries neither traffic nor data')),
  restriction: { added: judgeUnknown, changed: judgeUnknown },
  unknown: { added: () => onlyNamed('Troupe does not simulate this kind'), changed: judgeUnknown },
};

/** Returns the outcome of a new object. */
export function judgeAddition(addition: Addition): ChangeJudgement {
  return rules[roleOf(addition.subject.object)].added(addition);
}

/** Returns the outcome of a changed object. */
export function judgeEdit(edit: ObjectEdit): ChangeJudgement {
  const paths = edit.paths.filter((path) => path[0] !== 'metadata' || !isDescriptive(path));
  if (paths.length > 0) return rules[roleOf(edit.subject.object)].changed({ ...edit, paths });
  return onlyDescribed;
}

const listPaths = (paths: readonly FieldPath[]) => listWords(paths.map(formatPath), 2);

function judgeUnknown({ subject }: Addition): ChangeJudgement {
  const reason = 'Troupe does not simulate this kind, which may carry traffic or data';
  return notJudged(reason, kindKeyOf(subject), changeKeyOf(subject));
}

/** A new policy isolates the pods that it selects. Those that an operator makes are in no file, and in no run. */
function judgeNewRule({ subject, target, byRuns }: Addition): ChangeJudgement {
  if (subject.object.kind !== 'NetworkPolicy' || byRuns.outcome !== 'simulated') return byRuns;
  const selector = selectorFromLabelSelector((subject.object as NetworkPolicy).spec?.podSelector ?? {});
  const pods = target.after.objects
    .filter((one) => mayBeSame(writtenNamespaceOf(one), writtenNamespaceOf(subject)))
    .flatMap((one) => podOf(one) ?? []);
  // A target without pods lends its objects to one that has them.
  const isLent = !target.after.objects.some((one) => podOf(one));
  if (isLent || pods.some(({ metadata }) => matchesLabels(selector, metadata.labels))) return byRuns;
  return notJudged('it selects no pod of these files, so no run shows whom it shuts out', changeKeyOf(subject));
}

function judgeNewSettings({ subject, target }: Addition): ChangeJudgement {
  const isInUse = target.before.dependentsOf(referenceTo(subject)).length > 0;
  return isInUse ? onlyNamed('it may replace the values that pods read now') : asNew();
}

function judgeWorkload({ before, subject, target, byRuns }: ObjectEdit): ChangeJudgement {
  return foundBeside(findLostData(before, subject, target), byRuns);
}

/** Each lost host has a key of its own, so that accepting one does not accept the next. */
function removedAddresses({ before, subject, target }: ObjectEdit): Removal[] {
  const lost = findLostAddresses(before, target);
  const byKey = Map.groupBy(lost, ({ host, path }) => {
    const part = subject.object.kind === 'Service' ? path.slice(1) : host + path;
    return `${deletionKeyOf(subject)}/${part}`;
  });
  return [...byKey].map(([key, same]) => ({
    keys: [key] as const,
    headline: `After this update, clients no longer reach ${listWords(describeLost(same, target))}.`,
    explanation: `The change removes that from ${mention(subject)}, but does not delete the workload behind it.`,
    advice: 'Keep it until clients use another address.',
  }));
}

function judgeService({ subject, byRuns }: ObjectEdit): ChangeJudgement {
  if (valueAt(subject.object, 'spec.selector') === undefined)
    return notJudged('it leads to something outside the files', changeKeyOf(subject));
  return byRuns;
}

/** The fields that say which controller or listener takes a route, and for which hosts it has a certificate. */
const attachments: readonly ((route: RenderedObject) => [what: string, values: readonly unknown[]])[] = [
  ({ object }) => {
    const className =
      valueAt(object, 'spec.ingressClassName') ?? object.metadata.annotations?.['kubernetes.io/ingress.class'];
    return ['its ingress class', className === undefined ? [] : [className]];
  },
  ({ object }) => {
    const parents = objectsOf(valueAt(object, 'spec.parentRefs'));
    return ['its gateway', parents.map(({ name, namespace }) => [namespace ?? object.metadata.namespace, name])];
  },
  ({ object }) => ['its gateway', listOf(valueAt(object, 'spec.gateways'))],
  ({ object }) => ['an entry point', listOf(valueAt(object, 'spec.entryPoints'))],
  ({ object }) => ['its target group', [valueAt(object, 'spec.targetGroupARN')]],
  ({ object }) => ['TLS', Object.keys(valueAt(object, 'spec.tls') ?? {}).length > 0 ? [true] : []],
];

/** The fields of routes that say which requests go to which Service. */
const routingFields =
  /^(host|hosts|hostnames|fqdn|path|pathType|match|matches|conditions|backend|defaultBackend|backendRefs|service|services|serviceRef|destination|to|port)$/;

function judgeRoute({ before, subject, paths, byRuns }: ObjectEdit): ChangeJudgement {
  for (const attachmentOf of attachments) {
    const [what, former] = attachmentOf(before);
    const [, now] = attachmentOf(subject);
    if (former.some((one) => !now.some((other) => deepEqual(one, other))))
      return notJudged(`it leaves ${what}, and Troupe does not know whether clients follow`, changeKeyOf(subject));
  }
  const isRouting = (path: FieldPath) =>
    path[0] === 'spec' &&
    (path.some((step) => routingFields.test(String(step))) || /^(rules|routes|http|paths)$/.test(String(path.at(-1))));
  const unplayed = paths.filter((path) => !isRouting(path));
  if (unplayed.length === 0) return byRuns;
  const reason = `what its controller does with ${listPaths(unplayed)} is not simulated`;
  return byRuns.outcome === 'simulated' || unplayed.length === paths.length ? onlyNamed(reason) : byRuns;
}

function judgeSettings({ before, subject, target, byRuns }: ObjectEdit): ChangeJudgement {
  const kept = new Set(dataKeysIn(subject));
  const removed = dataKeysIn(before).filter((key) => !kept.has(key));
  const reference = referenceTo(subject);
  const readers = removed.length === 0 ? [] : findDependents(reference, target);
  // The check of the application reports the keys that its own workloads lack.
  const isSimulated = (user: RenderedObject) =>
    byRuns.outcome === 'simulated' &&
    roleOf(user.object) === 'workload' &&
    valueAt(user.object, 'spec.replicas') !== 0 &&
    target.after.objects.includes(user);
  const otherReaders = readers.filter(({ user }) => !isSimulated(user));
  const removals = findMissedKeys(subject, removed, otherReaders);
  const isRead = target.after.dependentsOf(reference).some(({ user }) => isSimulated(user));
  return foundBeside(removals, isRead ? byRuns : judgeUnreadSettings(subject));
}

function judgeUnreadSettings(subject: RenderedObject): ChangeJudgement {
  if (subject.object.metadata.labels?.grafana_dashboard !== undefined) return harmless('it is a dashboard');
  if (writtenNamespaceOf(subject) === 'kube-system' && subject.object.kind === 'ConfigMap')
    return notJudged('the cluster itself may read it', changeKeyOf(subject));
  return onlyNamed('no simulated workload reads it');
}

function judgeGenerator({ before, subject, target }: ObjectEdit): ChangeJudgement {
  const namespace = writtenNamespaceOf(subject);
  const pruning = { explanation: `The change gives what ${mention(subject)} creates another name.` };
  const made = generatedBy(before.object).map((one) => ({ ...one, namespace: one.namespace && namespace }));
  const [missed] = made.flatMap((one) => judgeMissing(one, subject, pruning, target) ?? []);
  if (missed !== undefined) return missed;

  const { keys, mayHaveMore } = generatedKeysOf(subject.object);
  const removed = generatedKeysOf(before.object).keys.filter((key) => !keys.includes(key));
  const readers = removed.length === 0 ? [] : made.flatMap((one) => findDependents(one, target));
  const question = mayHaveMore ? 'Does the Secret get this key in another way?' : undefined;
  const removals = findMissedKeys(subject, removed, readers).map((removal) => ({ ...removal, question }));
  return foundBeside(removals, onlyNamed('the values that it leads to are not in the files'));
}

function judgeNamespace({ paths, byRuns }: ObjectEdit): ChangeJudgement {
  const isPlayed = ([, , key]: FieldPath) => /^pod-security\.kubernetes\.io\//.test(String(key));
  if (paths.some(isPlayed)) return byRuns;
  return onlyNamed(`what other programs do with ${listPaths(paths)} is not simulated`);
}

function judgeDefinition({ before, subject }: ObjectEdit): ChangeJudgement {
  const servedBy = ({ object }: RenderedObject) =>
    objectsOf(valueAt(object, 'spec.versions')).flatMap(({ name, served }) => (served ? textOf(name) : []));
  const dropped = servedBy(before).filter((version) => !servedBy(subject).includes(version));
  if (dropped.length > 0)
    return notJudged(
      `it no longer serves ${listWords(dropped)}, which objects or programs may use`,
      changeKeyOf(subject),
    );
  return harmless('it keeps its objects, and serves all versions as before');
}
