/** What Flux and Argo CD do to manifests after they are rendered: variables, namespaces, and objects that they skip. */

import { fieldAt, withField } from '../../cluster/manifests/field-values.ts';
import { flattenList } from '../../cluster/manifests/object.ts';
import type { Gaps, RenderOptions, UnreadPart } from '../../cluster/manifests/render/render-options.ts';
import type { LocatedValue } from '../../cluster/manifests/yaml-text.ts';
import { isJsonObject } from '../../protocol/json-object.ts';
import { KindLookup } from '../../protocol/kubernetes/custom-resources/kind-lookup.ts';
import { fieldsOf, textOf } from '../../protocol/kubernetes/tables/fields.ts';
import { renderItYourself } from './pipeline-gaps.ts';

/** A pointer is an object that makes a controller deploy further manifests. */
export const pointerKinds = /^(Application|ApplicationSet|Kustomization|HelmRelease|HelmChart|ResourceSet|GitRepo)$/;
export const pointerGroups =
  /\b(argoproj\.io|(kustomize\.toolkit|helm\.toolkit|helm)\.fluxcd\.io|fluxcd\.controlplane\.io|(helm|fleet)\.cattle\.io)\/v\d/;

/** Returns whether an object is a pointer. */
export function isPointer(object: unknown): boolean {
  const { apiVersion, kind } = fieldsOf(object);
  return pointerKinds.test(textOf(kind)) && pointerGroups.test(textOf(apiVersion));
}

/** Returns `KIND NAMESPACE/NAME`. */
export function identityOfDocument({ value }: Pick<LocatedValue, 'value'>): string {
  const { kind, metadata } = fieldsOf(value);
  return `${kind} ${textOf(fieldsOf(metadata).namespace)}/${textOf(fieldsOf(metadata).name)}`;
}

/** Returns the objects that a deployer applies, in their namespaces. */
export function asApplied(documents: LocatedValue[], { deployer, namespace }: RenderOptions): LocatedValue[] {
  if (deployer === undefined) return documents;
  const kinds = new KindLookup();
  return documents
    .flatMap((one) => flattenList(one, kinds))
    .filter(({ value }) => !isSkipped(value, deployer))
    .map((one) => {
      const metadata = fieldAt(one.value, ['metadata']);
      if (namespace === undefined || !isJsonObject(metadata) || metadata.namespace) return one;
      return { ...one, value: withField(one.value, ['metadata', 'namespace'], namespace) };
    });
}

function isSkipped(object: unknown, deployer: RenderOptions['deployer']): boolean {
  const { labels, annotations } = fieldsOf(fieldsOf(object).metadata);
  const mark = (name: string) => textOf(fieldsOf(annotations)[name] ?? fieldsOf(labels)[name]).toLowerCase();
  if (deployer === 'Flux')
    return (
      mark('kustomize.toolkit.fluxcd.io/ssa') === 'ignore' ||
      mark('kustomize.toolkit.fluxcd.io/reconcile') === 'disabled' ||
      mark('config.kubernetes.io/local-config') === 'true'
    );
  const hook = mark('argocd.argoproj.io/hook');
  const lasts = /sync\b/.test(hook) && !mark('argocd.argoproj.io/hook-delete-policy').includes('hooksucceeded');
  return hook !== '' && !lasts;
}

/** The variables of a Kustomization of Flux. */
export interface Substitutions {
  readonly values: Readonly<Record<string, string>>;
  /** The sources that cannot be read, each with the variables that it has or cannot set, if these are known. */
  readonly unknown: readonly { readonly part: UnreadPart; readonly only?: string[]; readonly except: string[] }[];
}

/** Replaces variables as Flux does, so an unset one is empty. One whose value is not known stays, and is reported. */
export function substitute(text: string, { values, unknown }: Substitutions, gaps: Pick<Gaps, 'onUnread'>): string {
  const replace = (whole: string, name: string | undefined, rest = '') => {
    if (name === undefined) return whole;
    const [, fallback] = /^(?:$|:?[-=]([^$]*)$)/.exec(rest) ?? [undefined, null];
    // A part of an unset variable is empty too. Flux's own CRDs have such examples in their descriptions.
    if (fallback === null && /^([/#%^,]|:\w)/.test(rest) && !Object.hasOwn(values, name) && unknown.length === 0)
      return '';
    if (fallback === null) {
      gaps.onUnread({ name, what: `Troupe does not evaluate ${whole}`, fix: renderItYourself });
      return whole;
    }
    const caveats = unknown.filter(({ only, except }) => (only?.includes(name) ?? true) && !except.includes(name));
    for (const { part } of caveats) gaps.onUnread(part);
    if (Object.hasOwn(values, name)) return values[name] || (fallback ?? '');
    return caveats.length > 0 ? whole : (fallback ?? '');
  };
  const isDisabled = /kustomize\.toolkit\.fluxcd\.io\/substitute"?: {0,9}["']?disabled/;
  return text
    .split(/^(?=---)/m)
    .map((one) =>
      isDisabled.test(one) ? one : one.replace(/\$\$\{|\$\{(\w{1,200})([^\w}\n][^}\n]{0,500})?\}/g, replace),
    )
    .join('');
}
