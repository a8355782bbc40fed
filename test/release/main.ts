/** The command `npm run release`: does the next step toward a release. It never commits, tags or publishes. */

import { execFileSync, spawnSync } from 'node:child_process';
import { readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { measuredFiles, readResults, root } from '../check-all/figures.ts';
import { parts } from '../check-all/parts.ts';
import { decideStep, type ReleaseCheckout } from './next-step.ts';
import { type CommitHistory, decideRelease, type FileChange, judgePart, kindOfChange } from './verdict.ts';
import { checkChangelog, filesWithVersion, releasedEdits, type TextEdits, versionEdits } from './version-texts.ts';

const read = (path: string) => readFileSync(join(root, path), 'utf8');
const git = (...words: string[]) => execFileSync('git', words, { cwd: root, encoding: 'utf8', stdio: 'pipe' });
const run = (program: string, ...words: string[]) => execFileSync(program, words, { cwd: root, stdio: 'inherit' });

/** Changes all files, or none. */
function edit(edits: TextEdits): void {
  const texts = Object.entries(edits).map(([path, change]) => {
    try {
      return [path, change(read(path))] as const;
    } catch (error) {
      throw new Error(`${path}: ${(error as Error).message}`);
    }
  });
  for (const [path, text] of texts) writeFileSync(join(root, path), text);
}

function setVersion(before: string, version: string): void {
  edit(versionEdits(before, version));
  run('npm', 'version', '--no-git-tag-version', version);
  run('npm', 'run', 'update');
  console.log(`\nThe version is now ${version}. Read the diff, commit it, and run the comparisons:\n`);
  console.log(`  git commit -a\n  npm run release -- ${version} --run`);
}

/** Returns the text of a file at a commit; empty if either is missing. */
function textAt(commit: string, file: string): string {
  return spawnSync('git', ['show', `${commit}:${file}`], { cwd: root, encoding: 'utf8', maxBuffer: 2 ** 28 }).stdout;
}

/** Returns the files that have changed since a commit, in more than their mention of these versions. */
function changesSince(commit: string, versions: readonly string[]): FileChange[] {
  const textsOf = (file: string): [string, string] => [textAt(commit, file), textAt('HEAD', file)];
  const withoutVersion = (text: string) => versions.reduce((rest, version) => rest.replaceAll(version, ''), text);
  const hasOnlyNewVersion = (file: string) =>
    filesWithVersion.includes(file) && new Set(textsOf(file).map(withoutVersion)).size === 1;
  return git('diff', '--name-only', '--no-renames', '-z', commit, 'HEAD')
    .split('\0')
    .filter((file) => file !== '' && !measuredFiles.includes(file) && !hasOnlyNewVersion(file))
    .map((file) => ({ file, kind: kindOfChange(file, () => textsOf(file)) }));
}

function historyOf(commit: string, version: string): CommitHistory | undefined {
  if (spawnSync('git', ['merge-base', '--is-ancestor', commit, 'HEAD'], { cwd: root }).status !== 0) return undefined;
  const then: string = JSON.parse(textAt(commit, 'package.json')).version;
  return { isOfRelease: then === version, changes: changesSince(commit, [then, version]) };
}

/** Prints the commits that the comparisons have not seen, for the release notes. */
function printLaterCommits(results: ReturnType<typeof readResults>): void {
  const comparisons = Object.keys(parts).filter((name) => parts[name]?.step === 'comparison');
  for (const commit of new Set(comparisons.map((name) => results[name]?.commit))) {
    const names = comparisons.filter((name) => results[name]?.commit === commit);
    console.log(`${names.join(', ')} ran at ${commit}. Since then:`);
    console.log(git('log', '--format=  %h %s', `${commit}..HEAD`));
  }
}

function judge(version: string, mayRunParts: boolean): number {
  checkChangelog(read('CHANGELOG.md'), version);
  const results = readResults();
  const histories = new Map<string, CommitHistory | undefined>();
  const verdicts = Object.entries(parts).map(([name, { step, folders }]) => {
    const result = results[name];
    const history = result && histories.getOrInsertComputed(result.commit, (commit) => historyOf(commit, version));
    return judgePart({ name, step, folders, result, history });
  });
  const { action, next, exitCode } = decideRelease(verdicts, mayRunParts);
  if (action === 'release') {
    console.log(`${version} is ready, at ${git('rev-parse', '--short=8', 'HEAD').trim()}. To release it:\n`);
    console.log(`  git tag v${version}\n  npm publish\n  npm run release -- ${version} --record\n`);
    printLaterCommits(results);
    return exitCode;
  }
  const minutes = next.reduce((sum, name) => sum + (parts[name]?.minutes ?? 0), 0);
  const step = parts[next[0] as string]?.step === 'final' ? 'final checks' : 'comparisons';
  console.log(`${version} is not ready. With --run, this command runs the missing ${step}, in about ${minutes} min.\n`);
  for (const verdict of verdicts)
    if (verdict.status !== 'current')
      console.log(`✗ ${verdict.name.padEnd(20)}${verdict.step.padEnd(12)}${verdict.why}`);
  if (action === 'run parts') {
    run('npm', 'run', 'check:all', '--', ...next);
    console.log('\nCommit the figures, and run this command again.');
  }
  return exitCode;
}

async function record(version: string): Promise<void> {
  checkChangelog(read('CHANGELOG.md'), version);
  const commit = git('rev-parse', 'HEAD').trim();
  const { recordRelease } = await import('./released-files.ts');
  const { currentInterface } = await import('../../runtimes/go/build/binary.ts');
  const flightMessages = await recordRelease(version, join(root, 'test/released'));
  rmSync(join(root, 'deploy/hosts/exchange-format.txt'));
  run('npx', 'vitest', 'run', 'exchange-format');
  const edits = releasedEdits(commit, currentInterface(), flightMessages);
  edit(edits);
  run('npx', 'biome', 'check', '--write', 'test/released', ...Object.keys(edits));
  console.log(`\nRecorded ${version}. Run npx vitest run test/released, and commit.`);
}

function readCheckout(): ReleaseCheckout {
  const ownTags = git('tag', '--points-at', 'HEAD').split('\n');
  const tags = git('tag', '--list').split('\n');
  return {
    version: JSON.parse(read('package.json')).version,
    changes: git('status', '--short'),
    recordedVersions: readdirSync(join(root, 'test/released/documents')).map((file) => basename(file, '.json')),
    otherTags: tags.filter((tag) => !ownTags.includes(tag)),
  };
}

async function main(): Promise<number> {
  const checkout = readCheckout();
  const step = decideStep(process.argv.slice(2), checkout);
  switch (step.action) {
    case 'stop':
      (step.exitCode === 0 ? process.stdout : process.stderr).write(`${step.message}\n`);
      return step.exitCode;
    case 'set version':
      setVersion(checkout.version, step.version);
      return step.exitCode;
    case 'judge':
      return judge(step.version, step.mayRunParts);
    case 'record':
      await record(step.version);
      return step.exitCode;
  }
}

process.exitCode = await main().catch(({ message }: Error) => {
  console.error(message);
  return 1;
});
