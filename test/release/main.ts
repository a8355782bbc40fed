/** The command `npm run release`: does the next step toward a release. It never commits, tags or publishes. */

import { execFileSync, spawnSync } from 'node:child_process';
import { readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { figuresBlock, quotingPages, readResults, root } from '../check-all/figures.ts';
import { parts } from '../check-all/parts.ts';
import { decideStep, type ReleaseCheckout } from './next-step.ts';
import { fileMatcherOf, readImportGraph } from './part-files.ts';
import { type CommitHistory, decideRelease, judgePart, type PartVerdict } from './verdict.ts';
import { checkChangelog, releasedEdits, type TextEdits, versionEdits } from './version-texts.ts';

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
  console.log(`\nThe version is now ${version}. Read the diff, freeze it on a branch of its own, and check it:\n`);
  console.log(`  git switch -c release-${version}\n  git commit -a\n  npm run release -- ${version} --run`);
}

/** Returns the text of a file at a commit; empty if either is missing. */
function textAt(commit: string, file: string): string {
  return spawnSync('git', ['show', `${commit}:${file}`], { cwd: root, encoding: 'utf8' }).stdout;
}

/** The figures that `check:all` writes do not count: each part would outdate those before it. */
function changesSince(commit: string): string[] {
  const proseAt = (at: string, page: string) => textAt(at, page).replace(figuresBlock, '');
  return git('diff', '--name-only', '--no-renames', '-z', commit, 'HEAD')
    .split('\0')
    .filter((file) => file !== '' && file !== 'test/check-all/figures.json')
    .filter((file) => !quotingPages.includes(file) || proseAt(commit, file) !== proseAt('HEAD', file));
}

function historyOf(commit: string, version: string): CommitHistory | undefined {
  const manifest = textAt(commit, 'package.json');
  if (manifest === '') return undefined;
  return { isOfRelease: JSON.parse(manifest).version === version, changedFiles: changesSince(commit) };
}

function judgeParts(version: string, accepted: readonly string[]): PartVerdict[] {
  const results = readResults();
  const graph = readImportGraph(git('ls-files', '-z').split('\0'));
  return Object.entries(parts).map(([name, part]) => {
    const result = results[name];
    const history = result && historyOf(result.commit, version);
    return judgePart({ name, result, history, runs: fileMatcherOf(part, graph) }, accepted);
  });
}

/** Prints what is wrong with a part. For an accepted one it adds the commits that the release notes must name. */
function printVerdict(verdict: PartVerdict): void {
  if (verdict.status === 'current') return;
  console.log(`${verdict.status === 'accepted' ? '!' : '✗'} ${verdict.name.padEnd(20)}${verdict.why}`);
  if (verdict.status === 'accepted')
    process.stdout.write(git('log', '--format=    %h %s', `${verdict.commit}..HEAD`, '--', ...verdict.files));
}

function judge(version: string, accepted: readonly string[], mayRunParts: boolean): number {
  checkChangelog(read('CHANGELOG.md'), version);
  const verdicts = judgeParts(version, accepted);
  for (const verdict of verdicts) printVerdict(verdict);
  const { action, refused, exitCode } = decideRelease(verdicts, mayRunParts);
  if (action === 'release') {
    console.log(`${version} is ready, at ${git('rev-parse', '--short=8', 'HEAD').trim()}. To release it:\n`);
    console.log(`  git tag v${version}\n  npm publish\n  npm run release -- ${version} --record`);
  } else {
    const minutes = refused.reduce((sum, name) => sum + (parts[name]?.minutes ?? 0), 0);
    console.log(
      `\n${version} is not ready. With --run, this command runs the parts marked ✗, in about ${minutes} min.`,
    );
  }
  if (action === 'run parts') {
    run('npm', 'run', 'check:all', '--', ...refused);
    console.log('\nCommit the figures, and run this command again.');
  }
  return exitCode;
}

async function record(version: string): Promise<void> {
  checkChangelog(read('CHANGELOG.md'), version);
  const commit = git('rev-parse', 'HEAD').trim();
  const { recordRelease } = await import('./released-files.ts');
  const { currentInterface } = await import('../../cluster/extensions/go/build/binary.ts');
  const flightMessages = await recordRelease(version, join(root, 'test/released'));
  rmSync(join(root, 'deploy/hosts/exchange-format.txt'));
  run('npx', 'vitest', 'run', 'exchange-format');
  const edits = releasedEdits(commit, currentInterface(), flightMessages);
  edit(edits);
  run('npx', 'biome', 'check', '--write', 'test/released', ...Object.keys(edits));
  console.log(`\nRecorded ${version}. Run npx vitest run test/released, commit, and merge this branch into main.`);
}

function readCheckout(): ReleaseCheckout {
  const ownTags = git('tag', '--points-at', 'HEAD').split('\n');
  const tags = git('tag', '--list').split('\n');
  return {
    version: JSON.parse(read('package.json')).version,
    changes: git('status', '--short'),
    recordedVersions: readdirSync(join(root, 'test/released/spellings')).map((file) => basename(file, '.txt')),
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
      return judge(step.version, step.accepted, step.mayRunParts);
    case 'record':
      await record(step.version);
      return step.exitCode;
  }
}

process.exitCode = await main().catch(({ message }: Error) => {
  console.error(message);
  return 1;
});
