/** Makes the page of the gallery from the stories and their runs. */

import { formatElapsed } from '../../deploy/text/text-output.ts';
import { outageThemes, type ShippedOutage } from '../../lab/outages/shipped-outages.ts';
import type { PlayedOutage } from './played-outage.ts';

/** An outage with what came of it. */
export interface GalleryEntry extends ShippedOutage {
  readonly impact: string;
  readonly steps: PlayedOutage['steps'];
}

/** Returns the page, as Markdown. */
export function galleryPage(entries: readonly GalleryEntry[]): string {
  const themes = outageThemes.map((theme) => ({ theme, own: entries.filter(({ story }) => story.theme === theme) }));
  return [
    introduction(entries),
    ...themes.flatMap(({ theme, own }) => [`**${theme}**`, own.map(indexLine).join('\n')]),
    ownOutage,
    ...themes.flatMap(({ theme, own }) => [`## ${theme}`, ...own.flatMap(section)]),
  ]
    .join('\n\n')
    .concat('\n');
}

function introduction(entries: readonly GalleryEntry[]): string {
  const standIns = entries.filter(({ story }) => story.outage.standIn !== undefined).length;
  return `<!-- Made from experiments/outages by npm run update. The other words are in test/outages/gallery-page.ts. -->

# Outages

Teams have published these ${entries.length} outages and near misses of Kubernetes clusters. Each is a [story](../reference/stories.md#outages) that fails as it is written, and passes with its fix.

\`\`\`sh
troupe outages                                            # lists them
troupe outages priorities                                 # says what this one cost, and plays it in your browser
troupe run priorities                                     # prints all that happens
troupe run priorities --variant fixed                     # the same with the fix
troupe run priorities --set deployment/second.spec.replicas=4  # a change of your own
troupe lab run priorities --vary variants --seeds 1..20   # compares all its variants
troupe outages --seeds 1..20                              # does each fail without its fix, and pass with it?
\`\`\`

On the page, buttons switch between the variants, and the [editor and the terminal](../guides/site.md#terminal-and-editor) change the story and its cluster. Its time runs ten times as fast as the clock.

The stories play causes and their effects, in smaller clusters and shorter times. **The figures are those of the story with seed 1, not those of the real outage.** Each says what it assumes beyond its report, and where its fix is not the report's. In ${standIns} stories, something stands in for a cause that Troupe does not have.`;
}

const ownOutage = `## An outage of your own

\`troupe init outage\` asks for the trigger, the manifests and the times of your own outage, and writes \`outage/story.yaml\`. Complete what is marked with "To do" in it; \`troupe outages outage/story.yaml\` plays it like those below. Without a terminal, options answer the questions:

\`\`\`sh
troupe init outage --trigger node --manifests rendered/ --nodes 12 --began "2026-03-14 14:05" --mended 14:40
\`\`\``;

function titleOf({ story: { name } }: GalleryEntry): string {
  return name.charAt(0).toUpperCase() + name.slice(1);
}

function indexLine(entry: GalleryEntry): string {
  const anchor = titleOf(entry)
    .toLowerCase()
    .replace(/[^\w -]/g, '')
    .replaceAll(' ', '-');
  return `- [${entry.name}](#${anchor}): ${entry.story.question}`;
}

function section(entry: GalleryEntry): string[] {
  const { name, story, impact, steps } = entry;
  const { by, date, source, cluster, standIn } = story.outage;
  const facts = [
    `Impact in the story: **${impact}.**`,
    ...Object.entries(story.variants).map(([variant, { about }]) => `Variant \`${variant}\`: ${about}`),
    `Cluster: ${cluster}`,
    ...(standIn === undefined ? [] : [`Stand-in: ${standIn}`]),
  ];
  return [
    `### ${titleOf(entry)}`,
    `[${by}, ${date}](${source}). \`troupe outages ${name}\` plays [the story](../experiments/outages/${name}.yaml).`,
    story.about,
    `<img src="outages/${name}.svg" width="480" alt="${impact}">`,
    steps.map(({ atMs, text }, i) => `${i + 1}. ${formatElapsed(atMs).slice(0, -2)} ${text}`).join('\n'),
    facts.map((fact) => `- ${fact}`).join('\n'),
  ];
}
