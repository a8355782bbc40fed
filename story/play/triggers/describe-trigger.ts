/** Describes trigger points in words, for a story that waits for one in vain. */

import type { TriggerPoint } from '../../format/step.ts';
import type { Target, TargetChoice } from '../../format/target.ts';
import { textOf } from './field.ts';

/** Describes a trigger point: `a message object.changed about node/node-1 to kube-scheduler`. */
export function describeTrigger({
  message,
  from,
  to,
  about,
  state,
  of,
  writing,
  written,
  ...change
}: TriggerPoint): string {
  const { field, value, nth = 1 } = change;
  const times = nth > 1 ? `, ${nth} times` : '';
  if (state !== undefined) return `${describeTarget(of ?? {})} enters the state ${state}${times}`;
  if (message !== undefined) {
    const details = [
      about && `about ${about}`,
      from && `from ${describeTarget(from)}`,
      to && `to ${describeTarget(to)}`,
      field && `with ${field}${value === undefined ? '' : ` ${textOf(value)}`}`,
    ];
    return ['a message', message, ...details.filter((detail) => detail !== undefined), 'comes'].join(' ') + times;
  }
  const is = writing === undefined ? 'is written' : 'is about to be written';
  const object = writing ?? written;
  if (field === undefined) return `${object} ${is}${times}`;
  const as = value === undefined ? '' : ` as ${textOf(value)}`;
  return `${as === '' ? 'another ' : ''}${field} of ${object} ${is}${as}${times}`;
}

/** Describes a target: `kube-scheduler`, `kubelet of node node-1`. */
export function describeTarget({ component, replica, node, pod, container }: Target): string {
  const parts = [
    container && `container ${container} of`,
    pod && `pod ${describeChoice(pod)}`,
    component && (typeof replica === 'number' ? `${component}-${replica}` : component),
    component && node && 'of',
    node && `node ${describeChoice(node)}`,
  ];
  return parts.filter((part) => part !== undefined).join(' ');
}

function describeChoice(choice: string | TargetChoice): string {
  return typeof choice === 'string' ? choice : (choice.as ?? `with ${choice.matching ?? choice.most ?? 'any labels'}`);
}
