/** The command `npm run release`: does the next step toward a release. It never commits, tags or publishes. */

import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { figuresBlock, quotingPages, readResults, root } from '../check-all/figures.ts';
import { parts, partsNamed } from '../check-all/parts.ts';
import { mayImport, readSources } from '../tidy/sources.ts';
import { fileMatcherOf, findObjection } from './outdated-parts.ts';
import { checkChangelog, releasedEdits, type TextEdits, versionEdits } from './version-texts.ts';

const usage = `npm run release -- VERSION [--run] [--accept PART]… [--record]

Sets the version if it is new. Otherwise it accepts the commit if each part of check:all has passed, and nothing that
the part runs has changed since. Exit code: 0 accepted or recorded, 1 not yet, 2 bad usage.

  --run          runs the parts that it would refuse; needs an idle machine
  --accept PART  accepts a part that has passed, although it is outdated, and lists the commits since
  --record       after the release: keeps what it writes, so that later versions are tested against it`;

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

function setVersion(before: string, version: string): number {
  if (version.localeCompare(before, 'en', { numeric: true }) < 0) throw new Error(`${version} is older than ${before}`);
  edit(versionEdits(before, version));
  run('npm', 'version', '--no-git-tag-version', version);
  run('npm', 'run', 'update');
  console.log(
    `\nThe version is now ${version}. Read the diff, commit it, and run: npm run release -- ${version} --run`,
  );
  return 1;
}

/** The figures that `check:all` writes do not count: each part would outdate those before it. */
function changesSince(commit: string): string[] | undefined {
  if (spawnSync('git', ['cat-file', '-e', `${commit}^{commit}`], { cwd: root }).status !== 0) return undefined;
  const textAt = (at: string, page: string) =>
    String(spawnSync('git', ['show', `${at}:${page}`], { cwd: root }).stdout).replace(figuresBlock, '');
  return git('diff', '--name-only', '--no-renames', '-z', commit, 'HEAD')
    .split('\0')
    .filter((file) => file !== '' && file !== 'test/check-all/figures.json')
    .filter((file) => !quotingPages.includes(file) || textAt(commit, file) !== textAt('HEAD', file));
}

/** Prints each objection, and returns the refused parts. Those that have not passed come first. */
function refusedParts(accepted: readonly string[]): string[] {
  const results = readResults();
  const sources = readSources([...Object.keys(mayImport), 'test']);
  const refused: string[] = [];
  for (const [name, part] of Object.entries(parts)) {
    const { what, files } = findObjection(results[name], fileMatcherOf(part, sources), changesSince) ?? {};
    if (what === undefined) continue;
    const isAccepted = files !== undefined && accepted.includes(name);
    console.log(`${isAccepted ? '!' : '✗'} ${name.padEnd(20)}${what}`);
    if (!isAccepted) refused.push(name);
    else process.stdout.write(git('log', '--format=    %h %s', `${results[name]?.commit}..HEAD`, '--', ...files));
  }
  return refused.sort((a, b) => Number(results[a]?.isPassed === true) - Number(results[b]?.isPassed === true));
}

function judge(version: string, accepted: readonly string[], runsParts: boolean): number {
  const refused = refusedParts(accepted);
  if (refused.length === 0) {
    console.log(`${version} is ready, at ${git('rev-parse', '--short=8', 'HEAD').trim()}. To release it:\n`);
    console.log(`  git tag v${version}\n  npm publish\n  npm run release -- ${version} --record`);
    return 0;
  }
  const minutes = refused.reduce((sum, name) => sum + (parts[name]?.minutes ?? 0), 0);
  console.log(`\n${version} is not ready. With --run, this command runs the parts marked ✗, in about ${minutes} min.`);
  if (!runsParts) return 1;
  run('npm', 'run', 'check:all', '--', ...refused);
  console.log('\nCommit the figures, and run this command again.');
  return 1;
}

async function record(version: string): Promise<number> {
  const tag = git('tag', '--list', `v${version}`).trim();
  const commit = git('rev-parse', 'HEAD').trim();
  if (tag !== '' && git('rev-list', '-1', tag).trim() !== commit) throw new Error(`check out ${tag} first`);
  const { recordRelease } = await import('./released-files.ts');
  const { currentInterface } = await import('../../cluster/extensions/go/build/binary.ts');
  const flightMessages = await recordRelease(version, join(root, 'test/released'));
  rmSync(join(root, 'deploy/hosts/exchange-format.txt'));
  run('npx', 'vitest', 'run', 'exchange-format');
  const edits = releasedEdits(commit, currentInterface(), flightMessages);
  edit(edits);
  run('npx', 'biome', 'check', '--write', 'test/released', ...Object.keys(edits));
  console.log(`\nRecorded ${version}. Run npx vitest run test/released, and commit.`);
  return 0;
}

async function main(): Promise<number> {
  const flag = { type: 'boolean' } as const;
  const options = { run: flag, record: flag, help: flag, accept: { type: 'string', multiple: true } } as const;
  const { values, positionals } = parseArgs({ options, allowPositionals: true });
  const [version = '', extra] = positionals;
  if (values.help || extra !== undefined || !/^\d+\.\d+\.\d+$/.test(version)) {
    console.log(usage);
    return values.help ? 0 : 2;
  }
  const { accept = [] } = values;
  const unknown = accept.find((word) => partsNamed(word).length === 0);
  if (unknown !== undefined) throw new Error(`there is no part "${unknown}": npm run check:all -- --help lists them`);
  if (existsSync(join(root, `test/released/spellings/${version}.txt`)))
    throw new Error(`${version} is already released`);
  const changes = git('status', '--short');
  if (changes !== '') throw new Error(`a release is one commit, so commit these changes first:\n${changes}`);
  const present = JSON.parse(read('package.json')).version;
  if (present !== version && values.record) throw new Error(`this commit has the version ${present}`);
  if (present !== version) return setVersion(present, version);
  checkChangelog(read('CHANGELOG.md'), version);
  return values.record ? record(version) : judge(version, accept.flatMap(partsNamed), values.run === true);
}

process.exitCode = await main().catch(({ message, code }: NodeJS.ErrnoException) => {
  console.error(message);
  return String(code).startsWith('ERR_PARSE_ARGS') ? 2 : 1;
});
