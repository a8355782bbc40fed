/** Checks what the machines of a story write into their Node objects. */

import type { NodeGroup } from '../../cluster/cluster-spec.ts';
import { labelValue, qualifiedName } from '../../protocol/kubernetes/names.ts';
import { QuantityError } from '../../protocol/kubernetes/quantity.ts';
import { validateAmount } from '../../protocol/kubernetes/validation/resource-validation.ts';
import { closestWord } from '../../protocol/spelling.ts';
import type { Mistake } from '../../protocol/text/input-error.ts';
import type { YamlPath } from '../field-path.ts';
import type { Story, StoryNodeGroup } from '../format/story.ts';
import { allActions } from '../story-actions.ts';
import type { YamlSource } from '../yaml-source.ts';

/** The resources of a node whose names have no domain, apart from huge pages. */
export const nodeResources = ['cpu', 'memory', 'pods', 'ephemeral-storage'];

const labelValueMaxLength = 63;
const nameForm = `use up to ${labelValueMaxLength} letters, digits, "-", "_" and ".", with a letter or digit at both ends`;

/** Equal machines, and where the story describes them. */
type PlacedGroup = readonly [YamlPath, NodeGroup | StoryNodeGroup];

/** Returns the mistakes for which the API server would refuse Nodes, so that the story would run without them. */
export function findRefusedNodes(source: YamlSource, story: Story): Mistake[] {
  const groups = groupsIn(story);
  const isInherited = groups.some(([, { zones }]) => zones === undefined);
  return [
    ...zoneMistakes(source, ['cluster'], isInherited ? story.cluster?.zones : []),
    ...groups.flatMap(([path, group]) => [
      ...nameMistakes(source, path, group),
      ...zoneMistakes(source, path, group.zones),
      ...taintMistakes(source, path, group.taints),
      ...amountMistakes(source, path, group.capacity),
    ]),
  ];
}

/** Returns a warning for each capacity that no pod can request, such as `cpus`. The nodes have the default then. */
export function findUnknownResources(source: YamlSource, story: Story): Mistake[] {
  return groupsIn(story).flatMap(([path, { capacity = {} }]) =>
    Object.keys(capacity)
      .filter((name) => !isNodeResource(name))
      .map((name) => {
        const close = closestWord(name, nodeResources);
        const fix = close === undefined ? `give it a domain, as in example.com/${name}` : `did you mean "${close}"?`;
        return source.mistake([...path, 'capacity', name], `no pod can request "${name}"`, fix, 'key');
      }),
  );
}

/** Returns whether a name is that of a resource which nodes can offer. */
export function isNodeResource(name: string): boolean {
  return nodeResources.includes(name) || name.includes('/') || /^(hugepages|attachable-volumes)-/.test(name);
}

function groupsIn(story: Story): PlacedGroup[] {
  const { nodes = 3, nodeGroups = [] } = story.cluster ?? {};
  const place = (path: YamlPath, groups: PlacedGroup[1] | readonly PlacedGroup[1][]) =>
    [groups].flat().map((group, i): PlacedGroup => [Array.isArray(groups) ? [...path, i] : path, group]);
  return [
    ...place(['cluster', 'nodes'], typeof nodes === 'number' ? { count: nodes } : nodes),
    ...place(['cluster', 'nodeGroups'], nodeGroups),
    ...allActions(story).flatMap(([path, { join = [] }]) => place([...path, 'join'], join)),
  ].filter(([, group]) => !('count' in group) || group.count > 0);
}

/** The name of a node is also the value of its label `kubernetes.io/hostname`. */
function nameMistakes(source: YamlSource, path: YamlPath, group: PlacedGroup[1]): Mistake[] {
  const [field, last] =
    'max' in group ? ['name', `${group.name}-${group.max}`] : ['prefix', `${group.prefix ?? ''}${group.count}`];
  if (last.length <= labelValueMaxLength) return [];
  const what = `the names of its nodes have more than ${labelValueMaxLength} characters`;
  return [source.mistake([...path, field], what, 'shorten it')];
}

function zoneMistakes(source: YamlSource, path: YamlPath, zones: readonly string[] = []): Mistake[] {
  return zones.flatMap((zone, i) =>
    labelValue(zone).length > 0
      ? source.mistake([...path, 'zones', i], `"${zone}" is not a valid zone name`, nameForm)
      : [],
  );
}

function amountMistakes(source: YamlSource, path: YamlPath, capacity: PlacedGroup[1]['capacity'] = {}): Mistake[] {
  return Object.entries(capacity).flatMap(([name, amount]) => {
    try {
      const refused = validateAmount(name, String(amount), name);
      return refused.map(({ detail }) => source.mistake([...path, 'capacity', name], `${amount} ${detail}`));
    } catch (error) {
      // `checkGroup` reports what is no quantity.
      if (error instanceof QuantityError) return [];
      throw error;
    }
  });
}

function taintMistakes(source: YamlSource, path: YamlPath, taints: NodeGroup['taints'] = []): Mistake[] {
  const mistakes: Mistake[] = [];
  const seen = new Set<string>();
  for (const [i, { key, value = '', effect }] of taints.entries()) {
    const refuse = (field: string, what: string, fix: string) =>
      mistakes.push(source.mistake([...path, 'taints', i, field], what, fix));
    if (qualifiedName(key).length > 0)
      refuse('key', `"${key}" is not a valid taint key`, 'write one such as dedicated or example.com/gpu');
    if (labelValue(value).length > 0) refuse('value', `"${value}" is not a valid taint value`, nameForm);
    if (seen.has(`${key}:${effect}`)) refuse('key', `there are two taints ${key}:${effect}`, 'remove one of them');
    seen.add(`${key}:${effect}`);
  }
  return mistakes;
}
