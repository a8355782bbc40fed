/** The faults that the page offers for what is selected: as `troupe fault` sends them, and as a story writes them. */

import type { OfferedButton } from '../../../faults/commands/fault-buttons.ts';
import type { FaultSpec } from '../../../faults/commands/fault-command.ts';
import type { BreakablePart } from '../../../faults/fault-definition.ts';
import { escapeToken } from '../../../protocol/subjects.ts';
import type { ClusterSnapshot } from '../../snapshot/cluster-snapshot.ts';
import type { Selection } from '../address-state.ts';
import { addonAt, isOutside } from '../shown-addons.ts';
import { programs } from '../words.ts';

/** A fault with its button and its command. */
export interface OfferedFault {
  readonly name: string;
  /** The words after `troupe fault`. */
  readonly words: string;
  readonly fault: FaultSpec;
  /** The action of a step: `crash: { node: node-2 }`. */
  readonly action: string;
  /** The actions of more steps at the same time, where a story needs several. */
  readonly otherActions?: readonly string[];
  /**
   * Set where the fault is over at once, as something starts the process again: how long it lasts in a story, which has
   * to say so for the control plane.
   */
  readonly instant?: { readonly storyDuration?: string };
}

/** What is selected, as the target of a fault. */
interface SelectedTarget {
  readonly is: BreakablePart;
  /** Its name in commands. */
  readonly whom: string;
  /** Its fields in a story. */
  readonly fields: string;
}

/** Returns the faults that make sense for a selection; none for a Service. */
export function faultsFor(
  selected: Selection,
  snapshot: ClusterSnapshot,
  buttons: readonly OfferedButton[],
): OfferedFault[] {
  const target = targetOf(selected, snapshot);
  if (target === undefined) return [];
  return buttons.filter((button) => button.for.includes(target.is)).map((button) => faultOn(target, button));
}

/**
 * Returns the crash of the machine under a replica of the control plane. It lasts, where a crashed process is started
 * again at once. Stories do not know these machines: there, all processes of the machine crash.
 */
export function machineCrashFor(
  selected: Selection,
  { replicas }: ClusterSnapshot,
  buttons: readonly OfferedButton[],
): OfferedFault[] {
  const replica = selected.is === 'replica' ? replicas.get(selected.address) : undefined;
  if (replica === undefined || isOutside(replica)) return [];
  const { index } = replica;
  const target = { is: 'node', whom: `master-${index}`, fields: '' } as const;
  const [action = '', ...otherActions] = [...replicas.values()]
    // In stories there is no metrics-server.
    .filter((one) => one.index === index && one.component !== 'metrics-server' && !isOutside(one))
    .map(({ component }) => {
      return `crash: { component: ${programs[component]}, replica: ${index}, silent: true, loseUnsynced: true }`;
    });
  return buttons
    .filter(({ kind }) => kind === 'crash')
    .map((button) => ({ ...faultOn(target, button), name: 'Crash its machine', action, otherActions }));
}

function targetOf(selected: Selection, { pods, replicas }: ClusterSnapshot): SelectedTarget | undefined {
  if (selected.is === 'node') {
    const { name, part } = selected;
    const addon = addonAt(`c.node.node.${part}`);
    if (addon === undefined) return { is: 'node', whom: name, fields: `node: ${name}` };
    return {
      is: 'replica',
      whom: `node.${escapeToken(name)}.${addon.token}`,
      fields: `component: ${addon.name}, node: ${name}`,
    };
  }
  if (selected.is === 'pod') {
    const pod = pods.get(selected.id);
    if (pod === undefined) return undefined;
    const { namespace, name } = pod;
    const whom = namespace === 'default' ? `pod/${name}` : `${namespace}/pod/${name}`;
    return { is: 'pod', whom, fields: `pod: ${namespace === 'default' ? name : whom}` };
  }
  const replica = selected.is === 'replica' ? replicas.get(selected.address) : undefined;
  if (replica === undefined) return undefined;
  const { component, index } = replica;
  if (isOutside(replica)) return { is: 'replica', whom: component, fields: `component: ${component}` };
  return {
    is: component === 'apiserver' ? 'API server' : 'replica',
    whom: `master.${component}.${index}`,
    fields: `component: ${programs[component] ?? component}, replica: ${index}`,
  };
}

function faultOn({ is, whom, fields }: SelectedTarget, button: OfferedButton): OfferedFault {
  const { name, kind, form, parameters, verb, options, isEndedByRestart } = button;
  const isMachine = is === 'node';
  // Of a process, the messages to it.
  const isOneWay = form === 'messages' && !isMachine;
  const others = Object.entries(parameters).map(([parameter, value]) => `, ${parameter}: ${value}`);
  const messages = isOneWay ? { to: whom } : { between: [whom, '*'] };
  const aim = form === 'links' ? { a: whom, b: '*' } : form === 'messages' ? messages : { whom };
  return {
    name,
    words: `${verb} ${isOneWay ? '--to ' : ''}${whom}${options}`,
    fault: { kind, ...aim, ...parameters } as FaultSpec,
    action: `${kind}: { ${isOneWay ? `to: { ${fields} }` : fields}${others.join('')} }`,
    ...(isEndedByRestart && !isMachine && { instant: is === 'pod' ? {} : { storyDuration: '1s' } }),
  };
}
