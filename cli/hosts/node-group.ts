/** Parses the options for the nodes of a host, with the same checks as for the nodes of a story. */

import type { NodeGroup } from '../../cluster/cluster-spec.ts';
import { InputError } from '../../protocol/text/input-error.ts';
import { parseStory } from '../../story/parse-story.ts';
import { nodeGroupsOf } from '../../story/story-cluster.ts';
import { hollowGroup, parseHollowCount } from '../live/cluster-options.ts';
import { badValue, parseWholeNumber } from '../shared/arguments.ts';

/** The options for nodes, as on the command line. */
export interface NodeOptions {
  readonly nodes?: string | undefined;
  readonly 'hollow-nodes'?: string | undefined;
  readonly prefix?: string | undefined;
  readonly zones?: string | undefined;
  readonly labels?: string | undefined;
  readonly cpu?: string | undefined;
  readonly memory?: string | undefined;
  readonly pods?: string | undefined;
  readonly gpus?: string | undefined;
}

/** Parses the groups of `--nodes` and `--hollow-nodes`. @throws UsageError, InputError naming the option */
export function parseNodeGroups(options: NodeOptions): NodeGroup[] {
  const count = parseHollowCount(options['hollow-nodes']);
  const full = options.nodes === undefined || options.nodes === '0' ? [] : [parseNodeGroup(options)];
  if (!count) return full;
  const gpus = full.length === 0 ? options.gpus : undefined;
  return [...full, parseNodeGroup({ ...options, nodes: String(count), gpus }, hollowGroup)];
}

/** Parses a group of nodes. @throws UsageError, InputError naming the option */
export function parseNodeGroup(options: NodeOptions, defaults: Partial<NodeGroup> = {}): NodeGroup {
  const { prefix, zones, labels, cpu, memory, pods, gpus } = options;
  const group: NodeGroup = {
    ...defaults,
    count: parseWholeNumber('nodes', options.nodes, 0) ?? 0,
    ...(prefix !== undefined && { prefix }),
    ...(gpus !== undefined && { gpus }),
    ...(zones !== undefined && { zones: splitList(zones) }),
    ...(labels !== undefined && { labels: Object.fromEntries(splitList(labels).map(parseLabel)) }),
    ...((cpu ?? memory ?? pods) !== undefined && {
      capacity: { ...(cpu && { cpu }), ...(memory && { memory }), ...(pods && { pods }) },
    }),
  };
  const text = JSON.stringify({ name: 'host', cluster: { nodes: [group] } });
  const { story } = withOptionNames(() => parseStory(text, { file: 'the command line', folder: '.' }, { set: [] }));
  return nodeGroupsOf(story.cluster)[0] ?? group;
}

/** Runs a parser, and reports its mistakes under the names of the command line options. */
function withOptionNames<Result>(parse: () => Result): Result {
  try {
    return parse();
  } catch (error) {
    if (!(error instanceof InputError)) throw error;
    throw new InputError(
      error.mistakes.map(({ field, line, column, ...rest }) => ({ ...rest, file: `--${optionOf(field ?? '')}` })),
      error.code,
    );
  }
}

function optionOf(field: string): string {
  const path = field
    .replace(/\[\d+\]/g, '')
    .split('.')
    .slice(2);
  return (path[0] === 'capacity' ? path[1] : path[0] === 'count' ? 'nodes' : path[0]) ?? 'nodes';
}

function splitList(text: string): string[] {
  return text
    .split(',')
    .map((word) => word.trim())
    .filter((word) => word !== '');
}

function parseLabel(text: string): [string, string] {
  const [key = '', value] = text.split(/=(.*)/s);
  if (value === undefined) throw badValue('labels', 'a list of KEY=VALUE', text, `write ${key}=VALUE`);
  return [key, value];
}
