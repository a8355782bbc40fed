/** Describes the add-ons of a cluster for its page, with the drawings of their statecharts. */

import { createRequire } from 'node:module';
import type { ELK, ElkNode } from 'elkjs/lib/elk-api.js';
import type { ClusterSpec } from '../../cluster/cluster-spec.ts';
import { availableComponents, wordsOfAddons } from '../../replay/rerun/recorded-addons.ts';
import type { ShownAddon } from '../snapshot/page-messages.ts';
import { layOutChart } from './lay-out.ts';

/** Returns the components that users' modules bring. Those of a module that cannot be loaded have no charts. */
export async function showAddons(cluster: Pick<ClusterSpec, 'addons'> | undefined): Promise<ShownAddon[]> {
  const shown: ShownAddon[] = [];
  const modules = (cluster?.addons ?? []).map(({ components }) => ({ components }));
  for (const { file, components } of cluster?.addons ?? []) {
    shown.push({
      file,
      words: { ...wordsOfAddons({ cluster }), modules },
      components: await Promise.all(components.map(async (one) => ({ ...one, charts: await chartsOf(one.name) }))),
    });
  }
  return shown;

  function chartsOf(name: string) {
    const { actor, children = [] } = availableComponents({ cluster }).addons.find((addon) => addon.name === name) ?? {};
    const definitions = actor === undefined ? [] : [actor, ...children];
    // A chart that cannot be laid out must not cost the rest of the page.
    return Promise.all(definitions.map((one) => layOutChart(one, layOutInNode).catch(() => null)));
  }
}

/** Lays out a graph. ELK is loaded only now: it is large, and the build lays out the charts of built-in components. */
export function layOutInNode(graph: ElkNode): Promise<ElkNode> {
  const Elk = createRequire(import.meta.url)('elkjs/lib/elk.bundled.js') as new () => ELK;
  return new Elk().layout(graph);
}
