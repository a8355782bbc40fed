/** Converts the pod selectors of Chaos Mesh into those of stories. */

import type { PodChoice, TargetChoice } from '../../format/target.ts';
import { NoCounterpartError } from './experiment-plan.ts';

/** How an experiment chooses its pods. */
export interface PodSelector {
  readonly mode?: string;
  readonly value?: string;
  readonly selector?: SelectorFields;
}

interface SelectorFields {
  readonly namespaces?: readonly string[];
  readonly nodes?: readonly string[];
  readonly nodeSelectors?: Readonly<Record<string, string>>;
  readonly pods?: Readonly<Record<string, readonly string[]>>;
  readonly labelSelectors?: Readonly<Record<string, string>>;
  readonly expressionSelectors?: readonly { key: string; operator: string; values?: readonly string[] }[];
  readonly podPhaseSelectors?: readonly string[];
}

/** What a selection needs to know of its experiment. */
interface SelectionContext {
  /** The namespace of the experiment, which is the default of its selectors. */
  readonly namespace: string;
  readonly differs: (text: string) => void;
}

/** Returns the selection. @throws NoCounterpartError where it would mean other pods here */
export function podChoiceOf(
  { mode = '', value, selector = {} }: PodSelector,
  { namespace, differs }: SelectionContext,
): PodChoice {
  const pick = pickOf(mode, value, differs);
  const named = Object.values(selector.pods ?? {}).flat();
  if (named.length > 1) throw new NoCounterpartError('names several pods: select them by label');
  if (named[0] !== undefined) return named[0];
  const matching = labelSelectorOf(selector);
  const [inNamespace = namespace, otherNamespace] = selector.namespaces ?? [];
  const nodeLabels = Object.entries(selector.nodeSelectors ?? {}).map(([key, value]) => `${key}=${value}`);
  if (nodeLabels.length > 0)
    differs(`the nodes of the story need the label ${nodeLabels.join(',')}: add it under cluster.nodes`);
  const [node, otherNode] = [...(selector.nodes ?? []), ...(nodeLabels.length > 0 ? [nodeLabels.join(',')] : [])];
  const { podPhaseSelectors = [] } = selector;
  if (otherNamespace !== undefined) throw new NoCounterpartError('selects pods in several namespaces');
  if (otherNode !== undefined) throw new NoCounterpartError('selects pods on several nodes: use one, or a label');
  if (podPhaseSelectors.length > 0 && !podPhaseSelectors.includes('Running'))
    throw new NoCounterpartError(`selects ${podPhaseSelectors.join(' or ')} pods, but only Running is supported`);
  return {
    ...(matching !== '' && { matching }),
    namespace: inNamespace,
    ...(node !== undefined && { node }),
    pick,
  };
}

/** Returns the labels of a selector, as `kubectl -l` takes them. */
export function labelSelectorOf({ labelSelectors = {}, expressionSelectors = [] }: SelectorFields): string {
  const labels = Object.entries(labelSelectors).map(([key, value]) => `${key}=${value}`);
  const expressions = expressionSelectors.map(({ key, operator, values = [] }) => {
    if (operator === 'Exists') return key;
    if (operator === 'DoesNotExist') return `!${key}`;
    if (operator !== 'In' && operator !== 'NotIn')
      throw new NoCounterpartError(`unknown operator ${operator}: use In, NotIn, Exists or DoesNotExist`);
    return `${key} ${operator === 'NotIn' ? 'notin' : 'in'} (${values.join(',')})`;
  });
  return [...labels, ...expressions].join(',');
}

function pickOf(
  mode: string,
  value: string | undefined,
  differs: (text: string) => void,
): NonNullable<TargetChoice['pick']> {
  if (mode === 'all') return 'all';
  if (mode === 'one') return 'random';
  if (!['fixed', 'fixed-percent', 'random-max-percent'].includes(mode))
    throw new NoCounterpartError(mode === '' ? 'has no mode' : `unknown mode ${mode}`);
  const isPercentage = mode !== 'fixed';
  const count = /^\d+$/.test(value ?? '') ? Number(value) : 0;
  if (count === 0 || (isPercentage && count > 100))
    throw new NoCounterpartError(`the mode ${mode} needs a number as its value, such as "50"`);
  if (mode === 'random-max-percent') differs(`always ${count}% of the pods, not a random share up to that`);
  return isPercentage ? `${count}%` : count;
}
