/** Reduces the number of nodes in a story. Nodes that the story names stay, with the first names. */

import { nodesOf } from '../../../cluster/cluster-spec.ts';
import type { Story } from '../../../story/format/story.ts';
import { nodeGroupsOf } from '../../../story/story-cluster.ts';

/** Returns the story with fewer nodes, all equal, in ascending order of their number. */
export function onFewerNodes(story: Story): Story[] {
  const { nodes = 3 } = story.cluster ?? {};
  const all = nodesOf(nodeGroupsOf(story.cluster)).map(({ name }) => name);
  const isAlike = typeof nodes === 'number';
  const counts = [1, 2, 3, 5, 10, 20, 50, 100, 200, 500, 1000].filter((count) => count < all.length);
  if (!isAlike) counts.push(all.length);
  const text = JSON.stringify(story);
  const named = all.filter((name) => mentions(name).test(text));
  return counts
    .filter((count) => count >= named.length)
    .map((count) => {
      const { cluster, ...rest } = renameNodes(story, named, count);
      return { ...rest, cluster: { ...cluster, nodes: count } };
    });
}

/** Renames nodes that would no longer exist: `node-5` becomes `node-1`. */
function renameNodes(story: Story, named: readonly string[], count: number): Story {
  const remainingNames = Array.from({ length: count }, (_, i) => `node-${i + 1}`);
  const unusedNames = remainingNames.filter((name) => !named.includes(name));
  const names = new Map(
    named.filter((name) => !remainingNames.includes(name)).map((name) => [name, unusedNames.shift() as string]),
  );
  if (names.size === 0) return story;
  const all = new RegExp([...names.keys()].map((name) => mentions(name).source).join('|'), 'g');
  return JSON.parse(JSON.stringify(story).replace(all, (name) => names.get(name) ?? name)) as Story;
}

/** Returns a pattern for a node's name that does not match parts of other names. */
function mentions(name: string): RegExp {
  return new RegExp(`(?<![\\w.-])${name.replaceAll('.', '\\.')}(?![\\w-]|\\.\\w)`);
}
