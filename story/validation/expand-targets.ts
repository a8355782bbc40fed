/** Rewrites the short spellings of targets as objects, so that checks, runs and shrinking only know one form. */

import { defaultClusterName } from '../../cluster/cluster-spec.ts';
import type { ComponentTable } from '../../faults/component-table.ts';
import { fieldsOfText } from '../../faults/fault-definition.ts';
import { FaultError } from '../../faults/fault-error.ts';
import { isPod } from '../../faults/fault-target.ts';
import { type FaultKind, formOf } from '../../faults/kinds/fault-catalog.ts';
import { parsePods, parseTarget } from '../../faults/parse-target.ts';
import type { YamlPath } from '../field-path.ts';
import {
  type LinkEnd,
  type MessageSelector,
  type NodeChoice,
  type Target,
  type TargetAliases,
  type TargetChoice,
  targetFields,
} from '../format/target.ts';
import { type TargetRole, targetRole } from '../schema/target.ts';
import { visitStory } from '../schema/validator.ts';
import type { StoryValidator } from './story-validator.ts';

/** Returns the target that a text means. @throws FaultError */
type TextReader = (text: string) => Target;

/** Expands a value for each role that the schema can give it; `field` is its name in the story. @throws FaultError */
const expanders: Readonly<Record<TargetRole, (value: never, read: TextReader, field: string) => unknown>> = {
  fault: (value, read, kind) => expandFault(kind as FaultKind, value, read),
  target: (value: LinkEnd, read, field) => (field === 'heal' && value === 'all' ? value : targetOf(value, read)),
  end(value: LinkEnd, read) {
    if (typeof value !== 'string' || value === '*') return value;
    const target = read(value);
    return typeof target.node === 'string' && target.component === undefined ? target.node : target;
  },
  nodes: expandNodes,
  pods: (value: string | TargetChoice, read) =>
    typeof value === 'string' && parsePods(value) ? read(value).pod : value,
};

/** Expands all targets in the validator's story, in place. Returns false if it has refused any. */
export function expandTargets(validator: StoryValidator): boolean {
  const sites: [YamlPath, TargetRole][] = [];
  const given = { nodes: new Set(validator.nodes), pods: new Set<string>() };
  visitStory(validator.story, (value, schema, path) => {
    const role = (schema as { [targetRole]?: TargetRole })[targetRole];
    if (role === undefined) return;
    sites.push([path, role]);
    const { as } = value as TargetChoice;
    if (as !== undefined && (role === 'nodes' || role === 'pods')) given[role].add(as);
  });
  const before = validator.mistakes.length;
  const read = (text: string) => readText(validator, given, text);
  // The parts of a value come first, while their paths still lead to them.
  for (const [path, role] of sites.reverse()) {
    const parent = path.slice(0, -1).reduce((at, key) => at[key], Object(validator.story));
    const field = String(path.at(-1));
    try {
      parent[field] = expanders[role](parent[field] as never, read, field);
    } catch (error) {
      if (!(error instanceof FaultError)) throw error;
      const isSaid = validator.mistakes.slice(before).some(({ what }) => what === error.what);
      if (!isSaid) validator.refuse(error.field === '' ? path : [...path, error.field], error.what, error.fix);
    }
  }
  return validator.mistakes.length === before;
}

/** Reads a text; `given` has the names of nodes, and the names that steps give with `as`. @throws FaultError */
function readText(
  { story, zones, componentTable }: StoryValidator,
  given: Readonly<Record<'nodes' | 'pods', ReadonlySet<string>>>,
  text: string,
): Target {
  const name = text.replace(/^pod\//, '');
  if (given.pods.has(name) && !given.nodes.has(text)) return { pod: name };
  const kindsOf = (one: string) =>
    given.nodes.has(one) ? ['machine' as const] : zones.has(one) ? ['zone' as const] : [];
  const cluster = story.cluster?.name ?? defaultClusterName;
  const target = parseTarget({ cluster, components: componentTable, kindsOf }, text, '');
  if (target === '*') throw new FaultError('', '* can only be one end of a link', 'write between: [node-1, "*"]');
  if ('host' in target) throw new FaultError('', 'a story has no hosts', 'name a node or a zone');
  if ('address' in target) return componentAt(componentTable, target.address, text);
  if (!isPod(target)) return target as Target;
  const { selector } = parsePods(text) ?? {};
  return { pod: selector === undefined ? text : { matching: selector, namespace: target.namespace, pick: 'all' } };
}

/** Returns the component at a complete address. @throws FaultError for any other address */
function componentAt(components: ComponentTable, address: string, text: string): Target {
  const named = (place: string, wanted: string | undefined) =>
    [...components].find(([, { on, token }]) => on === place && token === wanted)?.[0];
  const [, master, replica] = /^[^.]+\.master\.([^.]+)\.(\d+|\*)$/.exec(address) ?? [];
  const [, node = '', agent] = /^[^.]+\.node\.([^.%]+)\.([^.]+)$/.exec(address) ?? [];
  const [, client] = /^[^.]+\.client\.([^.]+)$/.exec(address) ?? [];
  const component = named('control-plane', master) ?? named('nodes', agent) ?? named('outside', client);
  if (component === undefined) {
    const fix = 'write the address of one, such as master.etcd.0 or node.node-1.kubelet, or name a node or a pod';
    throw new FaultError('', `a story can only address components, and "${text}" is not one`, fix);
  }
  if (client !== undefined) return { component };
  if (replica !== undefined) return { component, replica: replica === '*' ? 'all' : Number(replica) };
  return { component, node: node === '*' ? { pick: 'all' } : node };
}

function targetOf(value: LinkEnd, read: TextReader): Target {
  return typeof value === 'string' ? read(value) : value;
}

/** Expands `node/node-1`, `zone/a`, `{ node: … }` and `{ zone: a }` where only nodes can be meant. */
function expandNodes(value: string | (TargetChoice & Target), read: TextReader): NodeChoice {
  const target = targetOf(value, read);
  const { node, zone, ...rest } = target;
  if (typeof value === 'object' && node === undefined && zone === undefined) return value;
  if (Object.keys(target).length === 1 && Object.keys(rest).length === 0)
    return node ?? { matching: `topology.kubernetes.io/zone=${zone}`, pick: 'all' };
  if (typeof value === 'string') throw new FaultError('', `"${value}" is not a node`, 'name a node or a zone');
  const [field = ''] = Object.keys(rest);
  throw new FaultError(field, 'the nodes are already chosen', 'write only one of node, zone and a selection');
}

/** Expands a fault that is only a text, or that has the fields of `troupe fault`: `whom`, `a`, `b` and `oneWay`. */
function expandFault(kind: FaultKind, value: string | (MessageSelector & TargetAliases), read: TextReader): unknown {
  const form = formOf(kind);
  if ((value === 'everywhere' && form === 'cloud') || (value === 'message' && kind === 'lose')) return value;
  if (typeof value === 'string' && (form === 'cloud' || form === 'zone') && read(value).zone === undefined) {
    const fix = `write zone/NAME${form === 'cloud' ? ', {group: NAME} or everywhere' : ''}`;
    throw new FaultError('', `"${value}" is not a zone`, fix);
  }
  const fields: Exclude<typeof value, string> = typeof value === 'string' ? fieldsOfText(form, value) : value;
  const { whom, a, b, oneWay, ...rest } = fields;
  if ((whom ?? a ?? b ?? oneWay) === undefined) return fields;
  const refuseBeside = (alias: string, others: readonly string[]) => {
    const other = others.find((one) => one in fields);
    if (other !== undefined) throw new FaultError(other, `cannot be combined with "${alias}"`, 'remove one of them');
  };
  if (whom !== undefined) {
    refuseBeside('whom', [...targetFields.filter((one) => one !== 'container'), 'a', 'b', 'oneWay', 'between', 'to']);
    const target = targetOf(whom, read);
    const isSeveral = [target.replica, Object(target.node).pick, Object(target.pod).pick].includes('all');
    if (form === 'target' || form === 'client' || !isSeveral) return { ...target, ...rest };
    // Like a zone, they are one end of a link, and still reach each other.
    if (kind !== 'cut') refuseBeside('whom', ['from']);
    const { from = '*', container, ...parameters } = rest;
    return { between: [{ ...target, ...(container !== undefined && { container }) }, from], ...parameters };
  }
  if (a !== undefined) refuseBeside('a', ['between']);
  else if (b !== undefined) throw new FaultError('b', 'a link needs its first end', 'add "a: ..."');
  const { between = a && [a, b ?? '*'], ...others } = rest;
  if (!between && oneWay) throw new FaultError('oneWay', 'only applies to a link', 'add "between: [one, other]"');
  if (!between) return rest;
  if (!oneWay) return { between, ...others };
  refuseBeside('oneWay', ['from', 'to', ...targetFields]);
  return { from: between[0], to: between[1], ...others };
}
