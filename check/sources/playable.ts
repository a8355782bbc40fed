/** Makes manifests that can be played of the documents in a team's files, and says what it had to change. */

import type { NodeGroup } from '../../cluster/cluster-spec.ts';
import { valueAt } from '../../cluster/manifests/field-path.ts';
import type { LocatedValue, Manifest, ManifestProblem } from '../../cluster/manifests/manifests.ts';
import { flattenList, readObject } from '../../cluster/manifests/object.ts';
import { templateOf } from '../../cluster/manifests/pod-templates.ts';
import { KindLookup } from '../../protocol/kubernetes/custom-resources/kind-lookup.ts';
import { withMeta } from '../../protocol/kubernetes/meta.ts';
import { joinNames } from '../../protocol/text/lists.ts';
import { storageClassOf } from '../../story/import/dump.ts';
import { hasRightTypes } from '../../story/import/recording.ts';
import { stripServerFields } from '../../story/import/strip-server-fields.ts';
import { withChecksumsForSecrets } from './blank-secrets.ts';
import { withDeducedValues } from './deduced-values.ts';
import { deployedObjects } from './deployed-objects.ts';
import { isPointer } from './deployers.ts';
import { type Dump, identityOf, reduceDump } from './dump.ts';
import { findOverwritten, joinDump, type OverwrittenObject, withNamespaces, withoutRepeats } from './joined-objects.ts';
import type { PipelineGaps } from './pipeline-gaps.ts';
import { type PlayableManifest, withStandIns } from './placeholder-manifests.ts';
import { type ReadObject, withoutRollouts } from './rollouts.ts';

/** The objects of an application. */
export interface Playable {
  /** In an order in which they can be applied. */
  readonly manifests: readonly PlayableManifest[];
  readonly unplayed: readonly ReadObject[];
  readonly hooks: readonly ReadObject[];
  readonly rendered: readonly ReadObject[];
  readonly overwritten: readonly OverwrittenObject[];
  readonly nodes: readonly NodeGroup[] | undefined;
  readonly problems: readonly ManifestProblem[];
}

/** Reads documents, and adds to `notes`. */
export function makePlayable(
  documents: readonly LocatedValue[],
  notes: string[],
  gaps: PipelineGaps,
  charts: readonly string[],
): Playable {
  const kinds = new KindLookup();
  for (const { value } of documents.flatMap((one) => flattenList(one, kinds))) kinds.learn(value);
  const problems: ManifestProblem[] = [];
  const hooks: ReadObject[] = [];
  const skipped: ReadObject[] = [];
  const items = deployedObjects(documents, kinds, { hooks, leftOut: skipped, gaps, problems });
  const tasks = hooks.flatMap(({ object }) =>
    /^(Job|Pod)$/.test(object.kind) ? `${object.kind} ${object.metadata.name}` : [],
  );
  if (tasks.length > 0)
    notes.push(`The programs of these hooks are assumed to succeed: ${joinNames([...new Set(tasks)])}.`);
  const isOfCluster = ({ object: { kind, metadata }, isListed }: (typeof items)[0]) =>
    (metadata.uid ?? metadata.resourceVersion) !== undefined && (isListed || kind === 'Node' || kind === 'Pod');
  const dumps = new Set(
    items
      .filter((item) => isOfCluster(item) || (item.isListed && item.object.metadata.ownerReferences))
      .map(({ position }) => position.file),
  );
  const byOrigin = Map.groupBy(items, ({ position, object }) => dumps.has(position.file) && hasRightTypes(object));
  const dump = reduceDump(withoutRollouts(byOrigin.get(true) ?? [], notes));
  const all = withNamespaces(withDeducedValues(byOrigin.get(false) ?? [], gaps, gaps.details), dump, kinds);
  // Names with placeholders may differ once they are filled in.
  const overwritten = findOverwritten(all, charts).filter(({ last }) => !gaps.placeholderIn(identityOf(last.object)));
  const written = withoutRollouts(
    all.filter((one) => !overwritten.some(({ earlier }) => earlier === one)),
    notes,
  );
  const manifests: PlayableManifest[] = [];
  const unplayed: ReadObject[] = [];
  for (const one of withoutRepeats(joinDump(written, dump, notes), problems)) {
    const read = readObject({ ...one, value: one.object }, kinds);
    const [manifest] = read.manifests;
    if (manifest !== undefined && !needsServer.test(manifest.kind.kind)) manifests.push(adapt(manifest, one, dump));
    else if (read.problems.every(({ ofUnknownGroup }) => ofUnknownGroup !== undefined)) unplayed.push(one);
    else problems.push(...read.problems);
  }
  const leftOut = [...Map.groupBy(unplayed, ({ object }) => object.kind)].map(
    ([kind, some]) => `${some.length} ${kind}`,
  );
  if (leftOut.length > 0)
    gaps.details.push(`Left out, as Troupe does not simulate their kinds: ${joinNames(leftOut)}.`);
  for (const one of unplayed) reportIfWorkload(one, gaps);
  const complete = problems.length === 0 ? withStandIns(manifests, notes) : manifests;
  const inNamespaces = (some: readonly ReadObject[]) =>
    withNamespaces([...written, ...some], dump, kinds).slice(written.length);
  return {
    manifests: complete.toSorted((a, b) => rankOf(a) - rankOf(b)),
    unplayed,
    overwritten,
    hooks: inNamespaces(hooks),
    rendered: [...dump.objects, ...inNamespaces([...skipped, ...hooks]), ...all].map((one) => ({
      ...one,
      object: withChecksumsForSecrets(one.object),
    })),
    nodes: dump.nodes,
    problems,
  };
}

/** Tells of an object that runs servers in a way that is not played, such as a DeploymentConfig or a Service of Knative. */
function reportIfWorkload({ object, position, isDumped }: ReadObject, gaps: PipelineGaps): void {
  const { kind, metadata } = object;
  const hasPods =
    Array.isArray(valueAt(object, 'spec.template.spec.containers')) && !/Job|Task|Workflow|Test/.test(kind);
  if (!hasPods && (isDumped || !isPointer(object))) return;
  gaps.onUnread({
    name: metadata.name,
    what: `${metadata.name} is a ${kind} of ${object.apiVersion}, which is not simulated`,
    fix: hasPods
      ? 'check a dump of the cluster, or a copy that is a Deployment'
      : 'check the whole repository, in which it is a target of its own',
    position,
    ...(!hasPods && { isTarget: true }),
  });
}

/** Kinds that hand requests of the API to programs which do not run here. */
const needsServer = /^((Validating|Mutating)WebhookConfiguration|APIService)$/;

const firstKinds = [
  'Namespace',
  'CustomResourceDefinition',
  'PriorityClass',
  'RuntimeClass',
  'StorageClass',
  'ServiceAccount',
  'LimitRange',
];

/** Workloads come last, so that their pods find all that they need. */
function rankOf({ object }: Manifest): number {
  const index = firstKinds.indexOf(object.kind);
  return index >= 0 ? index : firstKinds.length + Number(templateOf(object) !== undefined);
}

function adapt(manifest: Manifest, { object, rollout, isDumped = false }: ReadObject, dump: Dump): PlayableManifest {
  const { namespace = '', name, uid } = object.metadata;
  const starts = dump.starts.get(identityOf(manifest.object));
  const templateObject = rollout?.templateName && { kind: 'Deployment', namespace, name: rollout.templateName };
  const isExported = uid !== undefined && hasRightTypes(object);
  const own = isExported ? stripServerFields(object, manifest.kind) : manifest.object;
  return {
    ...manifest,
    // The provisioners of clouds do not run here.
    object: object.kind === 'StorageClass' ? withMeta(storageClassOf(name), object.metadata) : own,
    isDumped,
    ...(starts && { starts }),
    ...(rollout && {
      written: { object: { kind: 'Rollout', namespace, name }, ...(templateObject && { templateObject }) },
    }),
  };
}
