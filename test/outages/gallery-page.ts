/** Makes the page of the gallery from the stories and their runs. */

import { outageThemes, type ShippedOutage } from '../../lab/runs/outages/shipped-outages.ts';
import { formatElapsed } from '../../protocol/text/text-output.ts';
import { quoteOf } from '../check-all/figures.ts';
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
  return `<!-- Generated from experiments/outages by npm run update. The surrounding text is in test/outages/gallery-page.ts. -->

# Outages

Teams have published these ${entries.length} outages and near misses of Kubernetes clusters. Each is a [story](../reference/stories.md#outages) that fails as written and passes with its fix.

${quoteOf('docs/examples/outages.md')}

\`\`\`sh
troupe lab outages                                        # lists them
troupe lab outages priorities                             # shows its impact, and runs it in your browser
troupe run priorities                                     # prints the full timeline
troupe run priorities --variant fixed                     # the same with the fix
troupe run priorities --set deployment/second.spec.replicas=4  # a change of your own
troupe up --story priorities --hide                       # a drill: fix it yourself with kubectl
troupe lab run priorities --vary variants --seeds 1..20   # compares all its variants
troupe lab outages --seeds 1..20                          # does each fail without its fix, and pass with it?
\`\`\`

On the page, buttons switch between the variants, and the [editor and the terminal](../reference/site.md#terminal-and-editor) change the story and its cluster. The page runs at ten times real time.

The stories simulate causes and their effects, in smaller clusters and over shorter periods. **The figures come from the story with seed 1, not from the real outage.** Each story states what it assumes beyond its report, and where its fix differs from the report's. In ${standIns} stories, a placeholder replaces a cause that Troupe does not simulate.`;
}

const ownOutage = `## An outage of your own

\`troupe init outage\` asks for the trigger, manifests and times of your own outage, and writes \`outage/story.yaml\`. Fill in the parts marked "To do"; \`troupe lab outages outage/story.yaml\` runs it like those below. In a script, pass the answers as options:

\`\`\`sh
troupe init outage --trigger node --manifests rendered/ --nodes 12 --began "2026-03-14 14:05" --resolved 14:40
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
    ...(standIn === undefined ? [] : [`Placeholder: ${standIn}`]),
  ];
  return [
    `### ${titleOf(entry)}`,
    `[${by}, ${date}](${source}). \`troupe lab outages ${name}\` runs [the story](../../experiments/outages/${name}.yaml).`,
    story.about,
    `<img src="outages/${name}.svg" width="480" alt="Plots without and with the fix">`,
    steps.map(({ atMs, text }, i) => `${i + 1}. ${formatElapsed(atMs).slice(0, -2)} ${text}`).join('\n'),
    facts.map((fact) => `- ${fact}`).join('\n'),
  ];
}
