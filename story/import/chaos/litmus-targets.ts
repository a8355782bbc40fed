/** Converts the targets of a ChaosEngine of Litmus into those of stories. */

import { findByAnyName } from '../../../protocol/kubernetes/resources.ts';
import type { NodeChoice, PodChoice, TargetChoice } from '../../format/target.ts';
import { NoCounterpartError, type NoteDifference } from './experiment-plan.ts';
import type { LitmusSettings } from './litmus-settings.ts';

/** The fields of an engine that say what it breaks. */
export interface EngineTargets {
  readonly appinfo?: { readonly appns?: string; readonly applabel?: string; readonly appkind?: string };
  readonly selectors?: {
    readonly workloads?: readonly { kind: string; namespace?: string; names?: string; labels?: string }[];
    readonly pods?: readonly { namespace?: string; names: string }[];
  };
}

/** The application of an engine: a selection of pods, or the name of one. */
export type EngineApplication = string | Pick<TargetChoice, 'matching' | 'namespace' | 'workload'>;

/** Returns the application that an engine breaks; `engineNamespace` is its own. @throws NoCounterpartError */
export function applicationOf({ appinfo = {}, selectors }: EngineTargets, engineNamespace: string): EngineApplication {
  if (selectors?.workloads !== undefined) {
    const { kind, namespace = engineNamespace, names = '', labels = '' } = onlyOne(selectors.workloads, 'workloads');
    if (names !== '') return { namespace, workload: `${kindOf(kind)}/${onlyOne(listOf(names), 'workloads')}` };
    return { ...labelOf(labels), namespace, workload: kindOf(kind) };
  }
  if (selectors?.pods !== undefined) return onlyOne(listOf(onlyOne(selectors.pods, 'pods').names), 'pods');
  const { appns = '', applabel = '', appkind = '' } = appinfo;
  if ((applabel === '') !== (appkind === '')) throw new NoCounterpartError('appinfo needs both applabel and appkind');
  return {
    ...labelOf(applabel),
    namespace: appns === '' ? engineNamespace : appns,
    ...(appkind !== '' && { workload: kindOf(appkind) }),
  };
}

function kindOf(name: string): string {
  const kind = findByAnyName(name);
  if (kind === undefined) throw new NoCounterpartError(`the kind ${name} is not supported`);
  return kind.singular;
}

function labelOf(labels: string): { matching?: string } {
  if (labels === '') return {};
  if (labels.includes(','))
    throw new NoCounterpartError(`${labels} matches any or all of the labels, depending on the version: use one`);
  return { matching: labels };
}

function onlyOne<T>(items: readonly T[], what: string): T {
  const [one] = items;
  if (one !== undefined && items.length === 1) return one;
  throw new NoCounterpartError(`names ${one === undefined ? 'no' : 'several'} ${what}: select them by label`);
}

function listOf(text: string): string[] {
  return text
    .split(',')
    .map((name) => name.trim())
    .filter((name) => name !== '');
}

/** Returns the pods that an experiment breaks. @throws NoCounterpartError */
export function podsOf(application: EngineApplication, settings: LitmusSettings, differs: NoteDifference): PodChoice {
  const named = listOf(settings.text('TARGET_PODS'));
  const percentage = settings.number('PODS_AFFECTED_PERC', 0);
  const sequence = settings.text('SEQUENCE', 'parallel').toLowerCase();
  if (named.length > 0) {
    settings.ignore('NODE_LABEL');
    return onlyOne(named, 'pods');
  }
  if (typeof application === 'string') return application;
  const label = settings.text('NODE_LABEL');
  if (label !== '') differs(`the nodes of the story need the label ${label}: add it under cluster.nodes`);
  if (percentage > 0 && sequence !== 'parallel') differs('all pods at once, not one after the other');
  // Litmus rounds down, and takes at least one.
  const pick = percentage > 0 ? shareOf(percentage) : 'random';
  return { ...application, ...(label !== '' && { node: label }), pick };
}

function shareOf(percentage: number): string {
  return percentage >= 100 ? 'all' : `at most ${percentage}%`;
}

/** Returns the node that an experiment breaks. @throws NoCounterpartError */
export function nodeOf(application: EngineApplication, settings: LitmusSettings, differs: NoteDifference): NodeChoice {
  const name = settings.text('TARGET_NODE');
  const label = settings.text('NODE_LABEL');
  if (name !== '') return name;
  if (label !== '') return { matching: label, pick: 'random' };
  const most = typeof application === 'string' ? undefined : application.matching;
  if (most === undefined) throw new NoCounterpartError('names neither a node nor an application label');
  differs('the node that runs most of these pods, not the node of a random one');
  return { most };
}
