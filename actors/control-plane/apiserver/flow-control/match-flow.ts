/** Finds the flow of a request: the FlowSchema that matches it, its priority level, and the queues that it may use. */

import type * as flowcontrol from '../../../../protocol/api-types/flowcontrol-v1.ts';
import { attributesOf, type ResourceAttributes } from '../../../../protocol/kubernetes/authorization/attributes.ts';
import { includesOrAll } from '../../../../protocol/kubernetes/authorization/rule-match.ts';
import type { FlowSchema } from '../../../../protocol/kubernetes/kinds/flowcontrol/flow-control-defaults.ts';
import type { Message } from '../../../../protocol/message.ts';
import type { RequestTarget, UserInfo } from '../../../../protocol/messages/api.ts';
import { componentUser } from '../admission/dynamic/requesting-user.ts';
import type { FlowSettings, Level, RequestFlow } from './flow.ts';

/** The number of senders whose flows are remembered. */
const sendersMax = 65_536;
/** The number of flows remembered of one sender. It may write into any number of namespaces. */
const flowsMax = 64;

/** Returns the flow of a request. Every request has one: the schema `catch-all` matches what no other does. */
export function flowOf(settings: FlowSettings, message: Message, asker: UserInfo | undefined): RequestFlow {
  const { type, from } = message;
  const { resource, subresource = '', namespace = '' } = message.body as RequestTarget;
  const sender = asker === undefined ? from : `${asker.name} ${asker.groups?.join() ?? ''}`;
  let flows = settings.flows.get(sender);
  if (flows === undefined) {
    if (settings.flows.size >= sendersMax) settings.flows.clear();
    flows = [];
    settings.flows.set(sender, flows);
  }
  for (const known of flows)
    if (known.type === type && known.resource === resource && known.namespace === namespace)
      if (known.subresource === subresource) return known;
  const { level, name } = findFlow(settings, message, asker ?? componentUser(from));
  if (flows.length >= flowsMax) flows.length = 0;
  const flow = { level, name, type, resource, subresource, namespace };
  flows.push(flow);
  return flow;
}

/** Returns the numbers of the queues that the requests of a flow may wait in. */
export function queuesOf({ level, name }: RequestFlow): readonly number[] {
  return level.queuing === undefined ? [] : dealHand(name, level.queuing.queues, level.queuing.handSize);
}

function findFlow({ schemas, levels }: FlowSettings, { type, body }: Message, user: UserInfo): RequestFlow {
  const attributes = attributesOf(user, type, body as RequestTarget);
  const schema = schemas.find((one) => matches(one, attributes)) ?? (schemas.at(-1) as FlowSchema);
  const level = levels.get(schema.spec?.priorityLevelConfiguration.name ?? '') as Level;
  return { level, name: `${schema.metadata.name} ${distinguisher(schema, attributes)}` };
}

/** Returns what tells the flows of a schema apart. */
function distinguisher({ spec }: FlowSchema, { user, namespace }: ResourceAttributes): string {
  const method = spec?.distinguisherMethod?.type;
  if (method === 'ByUser') return user.name;
  return method === 'ByNamespace' ? namespace : '';
}

function matches({ spec }: FlowSchema, attributes: ResourceAttributes): boolean {
  return (spec?.rules ?? []).some(
    ({ subjects, resourceRules = [] }) =>
      resourceRules.some((rule) => matchesRule(rule, attributes)) &&
      subjects.some((subject) => matchesSubject(subject, attributes.user)),
  );
}

function matchesSubject(
  { group, user, serviceAccount }: flowcontrol.Subject,
  { name, groups = [] }: UserInfo,
): boolean {
  if (group !== undefined) return group.name === '*' || groups.includes(group.name);
  if (user !== undefined) return includesOrAll([user.name], name);
  if (serviceAccount === undefined) return false;
  const accounts = `system:serviceaccount:${serviceAccount.namespace}:`;
  return serviceAccount.name === '*' ? name.startsWith(accounts) : name === accounts + serviceAccount.name;
}

function matchesRule(rule: flowcontrol.ResourcePolicyRule, attributes: ResourceAttributes): boolean {
  const { verb, group, resource, subresource, namespace } = attributes;
  const named = subresource === '' ? resource : `${resource}/${subresource}`;
  return (
    includesOrAll(rule.verbs, verb) &&
    includesOrAll(rule.apiGroups, group) &&
    includesOrAll(rule.resources, named) &&
    (namespace === '' ? rule.clusterScope === true : includesOrAll(rule.namespaces ?? [], namespace))
  );
}

/** Returns the numbers of the queues that a flow may use; equal names get equal hands. */
export function dealHand(name: string, queues: number, handSize: number): readonly number[] {
  let entropy = hashText(name);
  const hand: number[] = [];
  for (let left = queues; left > queues - handSize; left--) {
    let card = entropy % left;
    entropy = Math.floor(entropy / left);
    // `card` counts only the queues that are not in the hand yet.
    for (const dealt of hand) if (card >= dealt) card++;
    hand.push(card);
    hand.sort((a, b) => a - b);
  }
  return hand;
}

/** Hashes a text to 53 bits (FNV-1a, twice): enough for a hand of 6 out of 128 queues. */
function hashText(text: string): number {
  let high = 0x811c9dc5;
  let low = 0x01000193;
  for (let i = 0; i < text.length; i++) {
    high = Math.imul(high ^ text.charCodeAt(i), 0x01000193);
    low = Math.imul(low ^ text.charCodeAt(i), 0x85ebca6b);
    low ^= low >>> 13;
  }
  return (high >>> 11) * 0x1_0000_0000 + (low >>> 0);
}
