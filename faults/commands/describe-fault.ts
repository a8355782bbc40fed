/**
 * Descriptions of faults for people: in lists, traces, timelines and warnings.
 *
 * A live cluster describes a fault with the names of its command: `slow messages from node.n7.> by 200ms`. A story puts
 * the names of the targets last: `slow by 200ms all messages of node n7`. Both take the words from the fault's definition.
 */

import type { CloudPart } from '../../protocol/messages/cloud.ts';
import { type AimForm, faultAims, type MessageChoice } from '../fault-definition.ts';
import { type FaultKind, faultCatalog, formOf } from '../kinds/fault-catalog.ts';
import type { AimedFault } from './apply-fault.ts';
import type { FaultSpec, LinkPlaces, LinkSpec, MessageSelector, TargetFields, TargetName } from './fault-command.ts';

const targetDescriptions: { readonly [Form in AimForm]: (fields: TargetFields[Form], noun: string) => string } = {
  links: describeLink,
  messages: describeSelector,
  target: describeTarget,
  registry: ({ is }) => is,
  cloud: describeCloudPart,
  zone: ({ zone }) => `zone ${zone}`,
  client: (fields) => ('client' in fields ? fields.client : describeTarget(fields)),
};

/** Describes a fault in a few words: `cut node-3 and node-4`, `slow object.patch from c.node.n7.> by 200ms`. */
export function describeFault(fault: FaultSpec): string {
  const { kind } = fault;
  const describeIts = targetDescriptions[formOf(kind)] as (fields: object, noun: string) => string;
  return faultCatalog[kind].describe(fault as never, describeIts(fault, nounOf(kind)));
}

/** Describes a fault for names that follow: `crash`, `slow by 200ms all messages of`. */
export function describeFaultOf({ kind, aimedAt, parameters }: AimedFault): string {
  const definition = faultCatalog[kind];
  // A character that no text has marks the place of the target.
  const heading =
    definition.heading?.(parameters as never) ?? definition.describe(parameters as never, '\0').replace(' \0', '');
  return formOf(kind) === 'messages' ? `${heading} ${describeAmount(aimedAt as MessageChoice, nounOf(kind))}` : heading;
}

/** What the messages of a fault are called. */
function nounOf(kind: FaultKind): string {
  const aim = faultAims[faultCatalog[kind].aim];
  return 'noun' in aim ? aim.noun : '';
}

function joinWords(...parts: readonly (string | false | undefined)[]): string {
  return parts.filter((part) => typeof part === 'string' && part !== '').join(' ');
}

function describeTarget({ whom, container }: TargetName): string {
  return container === undefined ? whom : `${container} of ${whom}`;
}

/** Describes the messages that a selector chooses: `5% of object.patch from c.node.n7.>`, `the first 3 requests`. */
function describeSelector(selector: MessageSelector, noun: string): string {
  const { from, to, message = noun, resource, between, oneWay, share, skip, count } = selector;
  return joinWords(
    count !== undefined && `the ${skip === undefined ? 'first' : 'next'}${count === 1 ? '' : ` ${count}`}`,
    share && `${count === undefined ? '' : 'of '}${share} of`,
    count === 1 && share === undefined && message === noun ? noun.slice(0, -1) : message,
    resource && `for ${resource}`,
    from && `from ${from}`,
    to && `to ${to}`,
    between &&
      `${oneWay ? 'from' : 'between'} ${describeLink({ a: between[0], b: between[1], ...(oneWay && { oneWay }) })}`,
    skip !== undefined && `after the first${skip === 1 ? '' : ` ${skip}`}`,
  );
}

/** Describes which messages of a target are chosen: `all messages of`, `the first 3 of 5% of the object.list of`. */
function describeAmount({ message, resource, share, count }: MessageChoice, noun: string): string {
  const messages = joinWords(message ?? noun, resource && `for ${resource}`, 'of');
  const part = share === undefined ? undefined : `${share} of the ${messages}`;
  if (count !== undefined) return `the first ${count} ${part === undefined ? messages : `of ${part}`}`;
  return part ?? `all ${messages}`;
}

function describeLink({ a, b, oneWay }: LinkSpec): string {
  const other = describePlaces(b);
  return `${describePlaces(a)} ${oneWay ? 'to' : 'and'} ${other === '*' ? 'everything' : other}`;
}

/** Describes a part of the cloud: `workers in zone a`, `zone a`, `the whole cloud`. */
export function describeCloudPart({ zone, group }: CloudPart): string {
  if (zone === undefined) return group ?? 'the whole cloud';
  return group === undefined ? `zone ${zone}` : `${group} in zone ${zone}`;
}

function describePlaces(places: LinkPlaces): string {
  return [places].flat().join(', ');
}
