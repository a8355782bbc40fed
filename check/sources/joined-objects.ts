/** Joins the objects of several files and of a dump, so that each has a namespace and appears once. */

import { valueAt } from '../../cluster/manifests/field-path.ts';
import { hookEventsOf } from '../../cluster/manifests/helm-release.ts';
import { formatPosition, type ManifestProblem } from '../../cluster/manifests/manifests.ts';
import { templateOf } from '../../cluster/manifests/pod-templates.ts';
import type { KindLookup } from '../../protocol/kubernetes/custom-resources/kind-lookup.ts';
import { withMeta } from '../../protocol/kubernetes/meta.ts';
import type { KubernetesObject } from '../../protocol/objects.ts';
import { joinNames } from '../../protocol/text/lists.ts';
import { isHook } from './deployed-objects.ts';
import { type Dump, identityOf } from './dump.ts';
import { backendsOf } from './neighbours.ts';
import type { ReadObject } from './rollouts.ts';
import { decisiveKinds } from './tolerated-problems.ts';

/** Puts objects without a namespace into the only one that the others have, or that they have in the dump. */
export function withNamespaces(objects: readonly ReadObject[], dump: Dump, kinds: KindLookup): ReadObject[] {
  const isNamespaced = ({ apiVersion, kind }: KubernetesObject) => kinds.find(apiVersion, kind)?.namespaced ?? true;
  const namespacesOf = (some: readonly ReadObject[]) =>
    new Set(some.flatMap(({ object }) => (isNamespaced(object) && object.metadata.namespace) || []));
  const workloads = objects.filter(({ object }) => templateOf(object) !== undefined || object.kind === 'Rollout');
  const names = new Set(workloads.map(({ object }) => object.metadata.name));
  const inDump = dump.objects.filter(
    ({ object }) => templateOf(object) !== undefined && names.has(object.metadata.name),
  );
  // An object for a tool in another namespace, such as a dashboard, does not count.
  const ofApplication = [...workloads, ...objects.filter(({ object }) => object.kind === 'Service')];
  // An Ingress can only lead to a Service in its own namespace.
  const ingresses = objects.filter(
    ({ object }) =>
      object.kind === 'Ingress' &&
      ofApplication.some((one) => backendsOf(valueAt(object, 'spec')).includes(one.object.metadata.name)),
  );
  const [found] = [ofApplication, inDump, ingresses].map(namespacesOf).filter(({ size }) => size > 0);
  const declared = objects.flatMap(({ object }) => (object.kind === 'Namespace' ? object.metadata.name : []));
  const others = found ?? new Set([...namespacesOf(objects)].filter((name) => declared.includes(name)));
  const [namespace = 'default'] = others.size === 1 ? others : [];
  return objects.map((one) => {
    const own = isNamespaced(one.object) ? one.object.metadata.namespace || namespace : undefined;
    const isNamespaceGuessed = own !== undefined && !one.object.metadata.namespace;
    return { ...one, object: withMeta(one.object, { namespace: own }), isNamespaceGuessed };
  });
}

/** Joins files and a dump. If both have the same workloads, the files say what is played. */
export function joinDump(written: readonly ReadObject[], { objects }: Dump, notes: string[]): readonly ReadObject[] {
  const known = new Set(written.map(({ object }) => identityOf(object)));
  const isKnown = ({ object }: ReadObject) => known.has(identityOf(object));
  if (!objects.some((one) => isKnown(one) && templateOf(one.object) !== undefined))
    return [...written, ...objects.filter((one) => !isKnown(one))];
  const targetOf = ({ object }: ReadObject) => {
    const { kind, name } =
      (object as { spec?: { scaleTargetRef?: { kind: string; name: string } } }).spec?.scaleTargetRef ?? {};
    return kind && `${kind} ${object.metadata.namespace}/${name}`;
  };
  const scaled = new Set(written.map(targetOf));
  const namespaces = new Set(written.map(({ object }) => object.metadata.namespace));
  const isUseful = (one: ReadObject) =>
    /^(ConfigMap|Secret)$/.test(one.object.kind)
      ? namespaces.has(one.object.metadata.namespace)
      : known.has(targetOf(one) ?? '') && !scaled.has(targetOf(one));
  const others = objects.filter((one) => !isKnown(one) && templateOf(one.object) !== undefined);
  if (others.length > 0)
    notes.push(`Left out, as only the dump has them: ${joinNames(others.map(({ object }) => object.metadata.name))}.`);
  return [...written, ...objects.filter((one) => !isKnown(one) && isUseful(one))];
}

/** An object of a chart, and a later one with the same name that takes its place. */
export interface OverwrittenObject {
  readonly earlier: ReadObject;
  readonly last: ReadObject;
}

const groupIdentityOf = ({ object }: ReadObject) => `${object.apiVersion.split('/').at(-2)} ${identityOf(object)}`;

/** Finds the objects that one of the `charts` renders again. Hooks and the definitions in `crds/` may be repeated. */
export function findOverwritten(objects: readonly ReadObject[], charts: readonly string[]): OverwrittenObject[] {
  const rendered = objects.filter(
    ({ object, position }) =>
      charts.includes(position.file) && !isHook(object) && object.kind !== 'CustomResourceDefinition',
  );
  const groups = Map.groupBy(rendered, (one) => `${one.position.file} ${groupIdentityOf(one)}`);
  return [...groups.values()].flatMap((all) =>
    all.slice(0, -1).map((earlier) => ({ earlier, last: all.at(-1) as ReadObject })),
  );
}

/** Keeps one of equal objects. Different ones with the same name are a problem, which is reported once for two files. */
export function withoutRepeats(objects: readonly ReadObject[], problems: ManifestProblem[]): ReadObject[] {
  const reported = new Set<string>();
  const groups = Map.groupBy(objects, groupIdentityOf);
  return [...groups.values()].map((all) => {
    // A hook of Helm can stand in for an object until the release has it.
    const lasting = all.filter(({ object }) => hookEventsOf(object).length === 0);
    const [first, ...others] = lasting.length > 0 ? lasting : all.slice(-1);
    const { object, position } = first as ReadObject;
    // Several templates of Jobs, or of one Secret, often have the same name.
    const isDecisive = decisiveKinds.test(object.kind) && object.kind !== 'Namespace';
    const other = others.find((one) => isDecisive && JSON.stringify(one.object) !== JSON.stringify(object));
    const pair = `${position.file} ${other?.position.file}`;
    if (other !== undefined && !reported.has(pair)) {
      reported.add(pair);
      const what = `is defined differently at ${formatPosition(position)}`;
      const fix = 'pass only the files, overlay or chart of one environment';
      problems.push({ ...other.position, object: `${object.kind} "${object.metadata.name}"`, field: '', what, fix });
    }
    return first as ReadObject;
  });
}
