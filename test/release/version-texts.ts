/** The changes that a release makes to files of the project, as functions of their texts. */

/** New texts by path. */
export type TextEdits = Readonly<Record<string, (text: string) => string>>;

const highlightsMax = 5;
const manifestsWithVersion = ['deploy/kubernetes/kustomization.yaml', 'deploy/kubernetes/lab/workers.yaml'];

/** The files apart from pages that name the version. */
export const filesWithVersion = ['package.json', 'package-lock.json', ...manifestsWithVersion];

/** Returns the edits that go with a new version in package.json. */
export function versionEdits(before: string, version: string): TextEdits {
  const retag = (text: string) =>
    replace(text, new RegExp(`(?<=: ?)${before.replaceAll('.', '\\.')}\\b`, 'g'), version);
  return {
    'CHANGELOG.md': (text) =>
      text.includes(`\n## ${version}\n`) ? text : replace(text, /^## Unreleased$/m, `## ${version}`),
    ...Object.fromEntries(manifestsWithVersion.map((path) => [path, retag])),
  };
}

/** @throws Error unless a changelog begins with a version, a few highlights, and then any changes of verdicts */
export function checkChangelog(text: string, version: string): void {
  const [heading = '', first = '', ...others] = (text.split(/^## /m)[1] ?? '').split(/^### /m);
  if (heading.split('\n')[0] !== version) throw new Error(`CHANGELOG.md must begin with the section "## ${version}"`);
  const highlights = first.startsWith('Highlights\n') ? (first.match(/^- /gm) ?? []).length : 0;
  if (highlights < 1 || highlights > highlightsMax)
    throw new Error(`CHANGELOG.md: ${version} must begin with "### Highlights", and 1 to ${highlightsMax} of them`);
  if (others.filter((one) => !one.startsWith('Security')).findIndex((one) => one.startsWith('Verdicts')) > 0)
    throw new Error(`CHANGELOG.md: in ${version}, move the changes of verdicts up, before the other changes`);
}

/** Returns the edits that make a commit the last release. `goInterface` is the mark of its Go overlay. */
export function releasedEdits(commit: string, goInterface: string, flightMessages: number): TextEdits {
  return {
    'test/released/commands.story.test.ts': (text) => replace(text, /(?=\) messages of 1 host)/, `|${flightMessages}`),
    'test/check-all/parts.ts': (text) => replace(text, /(?<=lastRelease = ')\w+/, commit),
    'runtimes/go/build/binary.ts': (text) => replace(text, /(?<=releasedInterface = ')[^']+/, goInterface),
  };
}

function replace(text: string, pattern: RegExp, replacement: string): string {
  if (text.search(pattern) < 0) throw new Error(`nothing matches ${pattern}`);
  return text.replace(pattern, replacement);
}
