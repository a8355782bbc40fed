/** `kubectl create namespace`, `quota`, `poddisruptionbudget` and `priorityclass`. */

import { booleanFlag, numberFlag, textFlag } from '../../../protocol/kubernetes/kubectl/flags.ts';
import { CommandError } from '../../../protocol/kubernetes/kubectl/kubectl-errors.ts';
import { canonicalQuantity } from '../../../protocol/kubernetes/quantity.ts';
import { creationVerb, pairsOf } from './creation.ts';

const namespace = creationVerb({
  name: 'namespace',
  aliases: ['ns'],
  summary: 'Create a namespace with the specified name.',
  usage: 'NAME',
  flags: {},
  make: () => ({ apiVersion: 'v1', kind: 'Namespace', metadata: {}, spec: {}, status: {} }),
});

const quota = creationVerb({
  name: 'quota',
  aliases: ['resourcequota'],
  summary: 'Create a quota with the specified name.',
  usage: 'NAME [--hard=key1=value1,key2=value2] [--scopes=Scope1,Scope2]',
  flags: { hard: textFlag(), scopes: textFlag() },
  failure: 'failed to create quota: ',
  make({ flags }) {
    const explain = (text: string) => new CommandError(`Invalid argument syntax ${text}, expected <resource>=<value>`);
    const amounts = pairsOf(flags.hard === '' ? [] : flags.hard.split(','), explain);
    const hard = Object.fromEntries(Object.entries(amounts).map(([name, amount]) => [name, canonicalQuantity(amount)]));
    const scopes = flags.scopes === '' ? {} : { scopes: flags.scopes.split(',') };
    const spec = { ...(flags.hard !== '' && { hard }), ...scopes };
    return { apiVersion: 'v1', kind: 'ResourceQuota', metadata: {}, spec, status: {} };
  },
});

const budget = creationVerb({
  name: 'poddisruptionbudget',
  aliases: ['pdb'],
  summary: 'Create a pod disruption budget with the specified name.',
  usage: 'NAME --selector=SELECTOR --min-available=N',
  flags: { 'max-unavailable': textFlag(), 'min-available': textFlag(), selector: textFlag() },
  failure: 'failed to create poddisruptionbudgets: ',
  make({ flags }) {
    const { 'max-unavailable': maxUnavailable, 'min-available': minAvailable, selector } = flags;
    if (selector === '') throw new CommandError('a selector must be specified');
    if (maxUnavailable === '' && minAvailable === '')
      throw new CommandError('one of min-available or max-unavailable must be specified');
    if (maxUnavailable !== '' && minAvailable !== '')
      throw new CommandError('min-available and max-unavailable cannot be both specified');
    const numberOrText = (text: string) => (/^\d+$/.test(text) ? Number(text) : text);
    const explain = () => new CommandError('invalid label selector');
    return {
      apiVersion: 'policy/v1',
      kind: 'PodDisruptionBudget',
      metadata: {},
      spec: {
        ...(maxUnavailable !== '' && { maxUnavailable: numberOrText(maxUnavailable) }),
        ...(minAvailable !== '' && { minAvailable: numberOrText(minAvailable) }),
        selector: { matchLabels: pairsOf(selector.replaceAll('==', '=').split(','), explain) },
      },
      status: { currentHealthy: 0, desiredHealthy: 0, disruptionsAllowed: 0, expectedPods: 0 },
    };
  },
});

const priorityClass = creationVerb({
  name: 'priorityclass',
  aliases: ['pc'],
  summary: 'Create a priority class with the specified name.',
  usage: 'NAME --value=VALUE --global-default=BOOL',
  flags: {
    description: textFlag(),
    'global-default': booleanFlag(),
    'preemption-policy': textFlag(undefined, 'PreemptLowerPriority'),
    value: numberFlag(),
  },
  failure: 'failed to create priorityclass: ',
  make({ flags }) {
    const { description, 'global-default': globalDefault, 'preemption-policy': preemptionPolicy, value } = flags;
    return {
      apiVersion: 'scheduling.k8s.io/v1',
      ...(description !== '' && { description }),
      ...(globalDefault && { globalDefault }),
      kind: 'PriorityClass',
      metadata: {},
      preemptionPolicy,
      value,
    };
  },
});

export const limitCreations = [namespace, quota, budget, priorityClass];
