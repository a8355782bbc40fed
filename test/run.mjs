/**
 * Runs tiers of tests: `node test/run.mjs checks unit stories live soak [ARGUMENTS OF VITEST]`, or some of these.
 * It ends with the line `N passed, N failed`, and with exit code 1 unless all passed.
 */

import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { availableParallelism, tmpdir } from 'node:os';
import { join } from 'node:path';
import { handOverFigures } from '../bench/shared/hand-over.ts';
import { parseFileLog } from './file-log.ts';
import { readChange } from './gate/changed-files.ts';
import { describeLeftOut, findUnfinished } from './gate/left-out.ts';
import { keepSeconds, readLongTests } from './gate/long-tests.ts';
import { planTier } from './gate/plan.ts';
import { stopVitest } from './gate/process-tree.ts';
import { imagePackages } from './linux/images/image-packages.ts';
import { draw, sampleSeed } from './sample.ts';

/** The soak needs half a core, and one minute more than this. */
const soakMinutes = { sample: 2, whole: 5 };
/** How long a sample of a long tier takes, unless `.ci/run` has set the deadline. */
const sampleSeconds = 720;

// On Debian, servers are in a folder that is only in root's PATH.
process.env.PATH += ':/usr/sbin';

const counts = { passed: 0, failed: 0, skipped: 0 };
/** What has failed, with the first lines of its error. It is printed again at the end, where a reader of a log begins. */
const failures = [];

/** Runs one of the project's tools, and shows its output as it comes. */
function run(tool, ...args) {
  return succeeds(spawn('npx', ['--no-install', tool, ...args], { stdio: 'inherit' }));
}

async function succeeds(child) {
  const [code] = await once(child, 'exit');
  return code === 0;
}

/**
 * Checks the types of a project. The next run checks again only what has changed, and what depends on it. Several
 * checkers would check the shared types once each, while the other checks use the other cores.
 */
function checkTypes(project) {
  const known = join('node_modules', '.cache', 'types', project);
  return run('tsc', '--noEmit', '-p', project, '--checkers', '1', '--incremental', '--tsBuildInfoFile', known);
}

function count(name, passed) {
  console.log(`${passed ? '✓' : '✗'} ${name}`);
  counts[passed ? 'passed' : 'failed'] += 1;
  if (!passed) failures.push(name);
}

const needContainers = ['test/hosts/*.live.test.ts', 'test/docs/machines.live.test.ts'];
const render = [
  '{cluster/manifests/render,check/targets}/*.live.test.ts',
  'test/check/*.live.test.ts',
  'test/pairs/*.live.test.ts',
];

/**
 * The real programs that tests use: the command that detects each, the package that contains it, and the test files
 * that cannot run without it. Tests that need a program for one part only, such as `nats-server`, skip that part
 * themselves.
 */
const programs = [
  {
    needs: 'kubectl',
    asks: ['kubectl', 'version', '--client'],
    from: 'Debian has it as kubernetes-client',
    files: [
      'test/clients/kubectl-*',
      'test/page-kubectl/reference.live.test.ts',
      'test/docs/*.live.test.ts',
      ...render,
    ],
  },
  { needs: 'helm', asks: ['helm', 'version'], from: 'https://helm.sh has it', files: render },
  {
    needs: 'Docker daemon that answers',
    asks: ['docker', 'version'],
    from: 'Debian has it as docker.io; start it with dockerd',
    files: needContainers,
  },
  {
    needs: 'nats-server',
    asks: ['nats-server', '--version'],
    from: 'Debian has it as nats-server',
    // The image of the tests' NATS containers is built from it.
    files: process.env.NATS_IMAGE ? [] : needContainers,
  },
  {
    needs: 'nats-py for python3',
    asks: ['python3', '-c', 'import nats, nkeys'],
    from: "pip install 'nats-py[nkeys]'",
  },
  { needs: 'docker-compose', asks: ['docker-compose', 'version'], from: 'Debian has it under that name' },
  { needs: 'openssl', asks: ['openssl', 'version'], from: 'Debian has it under that name' },
  { needs: 'go', asks: ['go', 'version'], from: 'https://go.dev/dl has it' },
  {
    needs: 'way to trace programs',
    asks: [
      process.execPath,
      '--eval',
      "import('./test/linux/images/has-images.ts').then((m) => process.exit(+!m.canTrace))",
    ],
    from: 'docs/reference/linux.md says what that needs',
    files: [
      'test/{linux/fixed-machine,node}/*.test.ts',
      'test/own-invariants.test.ts',
      'cli/live/{cluster-options,saved-addons}.test.ts',
    ],
    isForFirstTier: true,
  },
  {
    needs: 'set of servers for real images',
    asks: ['dpkg-query', '--status', ...imagePackages],
    from: `Debian has them as ${imagePackages.join(', ')}`,
  },
  { needs: 'chromium', asks: ['chromium', '--version'], from: 'Debian has it under that name' },
  { needs: 'firefox-esr', asks: ['firefox-esr', '--version'], from: 'Debian has it under that name' },
  { needs: 'systemd-analyze', asks: ['systemd-analyze', '--version'], from: 'Debian has it as systemd' },
];

/** Finds missing programs, reports them, and returns the options that exclude the test files that need them. */
function withoutAbsent(wanted = programs) {
  const left = new Set();
  for (const { needs, asks, from, files = [] } of wanted) {
    const [program, ...words] = asks;
    if (spawnSync(program, words).status === 0) continue;
    const told = files.length > 0 ? `Not run: ${files.join(', ')}` : 'Tests that need it skip themselves';
    console.log(`\nSKIPPED: there is no ${needs} here (${from}). ${told}\n`);
    for (const name of files) left.add(name);
  }
  counts.skipped += left.size;
  return [...left].map((name) => `--exclude=${name}`);
}

/** Prints the ten files that took longest: where the minutes go. */
function printSlowest(runs) {
  const secondsOf = ({ startMs, endMs = startMs }) => (endMs - startMs) / 1000;
  console.log('\nThe slowest test files:');
  for (const run of runs.toSorted((a, b) => secondsOf(b) - secondsOf(a)).slice(0, 10))
    console.log(`${secondsOf(run).toFixed(1).padStart(7)} s  ${run.file}`);
}

/** Runs vitest, with a plan only until its deadline. Adds its counts, and returns the runs of its files. */
async function runTests(options, plan) {
  const folder = mkdtempSync(join(tmpdir(), 'troupe-test-'));
  const env = { ...process.env, TROUPE_FILE_LOG: join(folder, 'files.jsonl') };
  writeFileSync(env.TROUPE_FILE_LOG, '');
  if (plan !== undefined) {
    env.TROUPE_PLAN = join(folder, 'plan.json');
    writeFileSync(env.TROUPE_PLAN, JSON.stringify(plan));
  }
  const reporters = ['--reporter=default', '--reporter=./test/file-log.ts'];
  const args = [join('node_modules', 'vitest', 'vitest.mjs'), 'run', ...reporters, ...options, ...vitestArguments];
  const child = spawn(process.execPath, args, { stdio: 'inherit', env });
  let isStopped = false;
  const stop = () => {
    isStopped = true;
    stopVitest(child.pid);
  };
  const deadline = plan && setTimeout(stop, plan.deadlineMs - Date.now());
  const passed = await succeeds(child);
  clearTimeout(deadline);
  const runs = parseFileLog(readFileSync(env.TROUPE_FILE_LOG, 'utf8'));
  rmSync(folder, { recursive: true });
  for (const run of runs) {
    counts.passed += run.passed;
    counts.failed += run.failures.length;
    counts.skipped += run.skipped;
    failures.push(...run.failures);
  }
  printSlowest(runs);
  const isUnexplained = !passed && !isStopped && runs.every((run) => run.failures.length === 0);
  if (isUnexplained) count('vitest comes to its end, and nothing fails outside a test file', false);
  return runs;
}

/** Whether this user may have network namespaces. */
function hasNamespaces() {
  const asRoot = process.getuid?.() === 0 ? [] : ['--user', '--map-root-user'];
  return spawnSync('unshare', [...asRoot, '--net', '--mount', '--pid', '--fork', 'true']).status === 0;
}

/** Runs the soak: a cluster on five machines that break. */
async function runSoak() {
  // In five minutes, the plan of seed 72 has nine kinds of faults, and kills each host of the control plane.
  const [minutes, seed] = sampleSeed === undefined ? [soakMinutes.whole, 72] : [soakMinutes.sample, draw('soak')];
  const soakOptions = ['--minutes', String(minutes), '--seed', String(seed)];
  const missing = ['nats-server', 'unshare', 'ip', 'tc', 'iptables'].filter(
    (program) => spawnSync(program, ['--version']).error !== undefined,
  );
  if (missing.length > 0 || !hasNamespaces()) {
    const absent = missing.join(' and no ') || 'network namespace for this user';
    console.log(`\nSKIPPED: there is no ${absent} here. Not run: the soak (bench/soak)\n`);
    counts.skipped += 1;
    return;
  }
  const passed = await succeeds(
    spawn('npm', ['run', '--silent', 'bench', 'soak', '--', ...soakOptions], { stdio: 'inherit' }),
  );
  count(`nothing is lost while hosts, NATS servers, links and clocks fail for ${minutes} minutes`, passed);
}

/** Returns the files of the change, and says which change that is. */
function findChangedFiles() {
  try {
    const change = readChange(process.cwd(), process.env.TROUPE_BASE);
    if (change === undefined) console.log('This copy has no history, so the long tests are only sampled.');
    else console.log(`${change.files.length} files have changed since ${change.base.slice(0, 8)}.`);
    return change?.files ?? [];
  } catch (error) {
    console.error(error.message);
    process.exit(2);
  }
}

/** Runs a long tier whole. In `check:all`, it keeps the time of each file for the gate's plans. */
async function runWhole(tier, options) {
  const runs = await runTests(options);
  if (process.env.TROUPE_FIGURES && counts.failed + counts.skipped === 0) keepSeconds(tier, runs);
}

/** Runs what the gate has time for of a long tier, and names the rest. */
async function runPlanned(tier, options) {
  const nowMs = Date.now();
  const plan = planTier(tier, {
    tests: readLongTests(),
    changed: findChangedFiles(),
    seed: sampleSeed,
    cores: availableParallelism(),
    nowMs,
    deadlineMs: Number(process.env.TROUPE_DEADLINE ?? nowMs / 1000 + sampleSeconds) * 1000,
  });
  const runs = await runTests(options, plan);
  console.log(`\n${describeLeftOut(plan, runs)}`);
  for (const failure of findUnfinished(plan, runs)) count(failure, false);
}

/** Words that choose files take the place of the gate's plan. */
function runLongTier(tier, ...options) {
  const run = sampleSeed === undefined || vitestArguments.length > 0 ? runWhole : runPlanned;
  return run(tier, [`--project=${tier}`, ...options]);
}

const tiers = {
  checks: () =>
    Promise.all([
      run('biome', 'check', '.').then((passed) => count('lint', passed)),
      checkTypes('tsconfig.json').then((passed) => count('types', passed)),
      checkTypes('tsconfig.page.json').then((passed) => count('types of the page', passed)),
    ]),
  unit: () => runTests(['--project=unit', ...withoutAbsent(programs.filter((one) => one.isForFirstTier))]),
  stories: () => runLongTier('stories'),
  live: () => runLongTier('live', ...withoutAbsent()),
  soak: runSoak,
  // For `check:all`, which builds the last release and names it in TROUPE_UPGRADE_FROM.
  'from-last-release': () => runTests(['--project=live', 'test/rolling-upgrade']),
};
const words = process.argv.slice(2);
/** Such as words in the paths of test files. */
const vitestArguments = words.filter((word) => !Object.hasOwn(tiers, word));
for (const word of words) if (Object.hasOwn(tiers, word)) await tiers[word]();
if (process.env.CI && counts.skipped > 0) count(`nothing is skipped in CI (${counts.skipped} were)`, false);

// The first tier is always played whole.
if (sampleSeed !== undefined && words.some((word) => ['stories', 'live', 'soak'].includes(word))) {
  const command = `node test/run.mjs ${words.join(' ')}`;
  const base = process.env.TROUPE_BASE ? `TROUPE_BASE=${process.env.TROUPE_BASE} ` : '';
  console.log(`\nThis was a sample.\nrepeat:   ${base}TROUPE_SAMPLE=${sampleSeed} ${command}\nplay all: ${command}`);
}

if (failures.length > 0) console.log(`\nFailures:\n${failures.map((failure) => `✗ ${failure}`).join('\n')}`);

const skipped = counts.skipped > 0 ? `, ${counts.skipped} skipped` : '';
console.log(`\n${counts.passed} passed, ${counts.failed} failed${skipped}`);
handOverFigures(counts);
process.exitCode = counts.failed > 0 ? 1 : 0;
