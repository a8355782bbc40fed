/** Imports the experiments of Chaos Mesh and Litmus, and reports what they became. */

import { dirname, relative } from 'node:path';
import type { NodeGroup } from '../../cluster/cluster-spec.ts';
import { writeOutput } from '../../cluster/files/output-file.ts';
import { outputKinds } from '../../engine/disk/output-kinds.ts';
import { plural } from '../../protocol/text/counts.ts';
import { shellQuote } from '../../protocol/text/shell-quote.ts';
import { formatExperimentStory } from '../../story/import/chaos/chaos-story.ts';
import { readExperiments } from '../../story/import/chaos/read-experiments.ts';
import { describeConfidential } from '../../story/import/secrets.ts';
import type { RecordingFile } from '../../story/import/source.ts';

/** The options of the import. */
interface ExperimentOptions {
  readonly name: string;
  /** The path of the story to write. */
  readonly story: string;
  readonly nodes: Partial<NodeGroup>;
  /** The paths of the application's manifests. */
  readonly manifests: readonly string[];
}

const defaultNodes = 3;

/** Writes the story of a file with experiments. Returns the lines of the report. @throws InputError */
export async function importExperiments(
  source: RecordingFile,
  { name, story, nodes, manifests }: ExperimentOptions,
): Promise<string[]> {
  const file = await readExperiments(source);
  const { count = defaultNodes, capacity } = nodes;
  const text = formatExperimentStory(file, {
    name: name.replace(/\.story$/, ''),
    source: source.path,
    nodes: capacity === undefined ? count : { count, capacity },
    manifests: manifests.map((path) => relative(dirname(story), path) || '.'),
  });
  writeOutput(story, outputKinds.importedStory, text);
  const { actions, differences, leftOut } = file.plan;
  const experiments = new Set(actions.map(({ experiment }) => experiment));
  const rows = [
    ['what', `${plural(experiments.size, 'experiment', 'experiments')}: ${[...experiments].join(', ')}`],
    ...differences.map((one) => ['different', `${one.experiment}: ${one.text}`]),
    ...leftOut.map((one) => ['left out', `${one.experiment}: ${one.text}`]),
    ...describeConfidential(file.objects).map((text) => ['review', text]),
  ];
  if (manifests.length === 0 && file.objects.length === 0)
    rows.push(['missing', 'the application: name its manifests with --manifests, or in the story']);
  return [
    ...rows.map(([title = '', rest]) => `${title.padEnd(11)}${rest}`),
    '',
    `wrote ${story}`,
    `run it: troupe run ${shellQuote(story)}`,
  ];
}
