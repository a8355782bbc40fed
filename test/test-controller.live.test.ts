/**
 * Goal: a controller's test finds a planted bug of each pattern, and nothing in a controller without a bug.
 *
 * Method: a small controller runs as a real process against live clusters. The runs are played in this process; the
 * installed command plays one plan.
 */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { judgeRun } from '../lab/controller/judge.ts';
import { learnReference } from '../lab/controller/learn.ts';
import { makePlans, planName } from '../lab/controller/plan.ts';
import { type PlanResult, playPlans } from '../lab/controller/play.ts';
import { patienceOf } from '../lab/controller/processes/live-driver.ts';
import { playRun } from '../lab/controller/processes/trial.ts';
import type { RecordedRun } from '../lab/controller/recorded-run.ts';
import { loadWorkload } from '../lab/controller/workload.ts';
import { builtProgram } from './built.ts';
import { sample } from './sample.ts';

const folder = join(import.meta.dirname, '..', 'experiments', 'controller');
const program = join(folder, 'box-controller.mjs');
const workload = loadWorkload(join(folder, 'resize.yaml'), [join(folder, 'boxes.yaml')]);
const timing = { workload, speed: 20, settleMs: 250, patienceMs: 3_000, ignored: [] };
const { signal } = new AbortController();
const scratch = mkdtempSync(join(tmpdir(), 'troupe-test-controller-'));
afterAll(() => rmSync(scratch, { recursive: true }));
const commandOf = (...args: string[]) => ({ program: process.execPath, args: [program, ...args], env: {} });
const undisturbedRun = (seed: number, ...args: string[]) =>
  playRun({ ...timing, command: commandOf(...args) }, { plans: [], seed }, signal);

/** The bugs that also change what an undisturbed controller reads or writes. */
const visibleBugs = ['timeout', 'replicas', 'lease', 'lag'];
const undisturbedRuns = new Map<string, RecordedRun[]>();

/** Returns two undisturbed runs, the same for all bugs that only a fault brings out. */
async function learn(bug: string, ...flags: string[]): Promise<RecordedRun[]> {
  const args = [visibleBugs.includes(bug) ? bug : 'none', ...flags];
  const known = undisturbedRuns.get(args.join());
  if (known !== undefined) return known;
  const runs = await Promise.all([undisturbedRun(1, ...args), undisturbedRun(2, ...args)]);
  expect(runs.map(({ problem }) => problem)).toEqual([undefined, undefined]);
  undisturbedRuns.set(args.join(), runs);
  return runs;
}

/** Plays some plans with a planted bug, and returns the results of those that did not pass. */
async function testController(bug: string, names: RegExp, ...flags: string[]): Promise<PlanResult[]> {
  const common = { ...timing, command: commandOf(bug, ...flags) };
  const runs = await learn(bug, ...flags);
  const plans = makePlans(learnReference(runs), workload).plans.filter((plan) => names.test(planName(plan)));
  expect(plans).not.toEqual([]);
  const results: PlanResult[] = [];
  await playPlans(plans, {
    reference: () => learnReference(runs),
    learnMore: async () => void runs.push(await undisturbedRun(3, bug, ...flags)),
    jobs: 2,
    sharesRuns: true,
    signal,
    playRun: (group, attempt) =>
      playRun({ ...common, reference: learnReference(runs) }, { plans: group, seed: attempt + 1 }, signal),
    onResult: (result) => void results.push(result),
  });
  expect(results).toHaveLength(plans.length);
  return results.filter(({ verdict }) => verdict !== 'passed');
}

const summaryOf = ({ plan, verdict, errors }: PlanResult) => [
  planName(plan),
  verdict,
  ...errors.map(({ is, key }) => `${key} ${is}`),
];

/** The tests by their titles. Each can run without the others. */
const cases = new Map<string, () => Promise<void>>();

cases.set('a controller that forgets what it was doing when it is killed', async () => {
  const found = await testController('crash', /^crash:delete/);
  // After the first one, the next step resizes the disk all the same.
  expect(found.map(summaryOf)).toEqual([
    ['crash:delete configmaps/a-server #2', 'failed', 'configmaps default/a-disk different'],
  ]);
});

cases.set('a controller that is started elsewhere: its own command kills it', async () => {
  const pid = join(scratch, 'pid');
  const kubeconfig = join(scratch, 'kubeconfig');
  const end = `[ ! -e ${pid} ] || kill -9 $(cat ${pid})`;
  const restart = `${end}; ${process.execPath} ${program} crash >${scratch}/log 2>&1 & echo $! >${pid}`;
  const reference = learnReference(await learn('crash'));
  const plan = makePlans(reference, workload).plans.find(
    (one) => planName(one) === 'crash:delete configmaps/a-server #2',
  );
  const test = { ...timing, command: { restart, kubeconfig }, reference };
  const run = await playRun(test, { plans: plan === undefined ? [] : [plan], seed: 1 }, signal);
  process.kill(Number(readFileSync(pid, 'utf8')), 'SIGKILL');
  expect(judgeRun(reference, run).map(({ key }) => key)).toEqual(['configmaps default/a-disk']);
});

cases.set('a controller that cannot finish its work: it logs errors when nobody writes any more', async () => {
  const logs = 'while sleep 0.5; do echo level=error msg=unreachable; done';
  const args = ['-c', `${logs} & exec ${process.execPath} ${program} none`];
  const test = { ...timing, command: { program: 'sh', args, env: {} } };
  expect((await playRun(test, { plans: [], seed: 1 }, signal)).connectionError).toBe('level=error msg=unreachable');
});

/** Writes a small controller beside the one with the bugs, and returns the command that starts it. */
function commandOfModule(name: string, text: string) {
  const path = join(scratch, `${name}.mjs`);
  const api = `import { ask, follow } from ${JSON.stringify(join(folder, 'api.mjs'))};`;
  const files = `import { readFileSync } from 'node:fs';`;
  const places = `const [boxes, maps] = ['/apis/example.com/v1/namespaces/default/boxes', '/api/v1/namespaces/default/configmaps'];`;
  writeFileSync(path, [api, files, places, text].join('\n'));
  return { program: process.execPath, args: [path], env: {} };
}

cases.set('a controller that always waits longer than others before it writes', async () => {
  const command = commandOfModule(
    'slow',
    `await follow(boxes, async ({ spec }) => {
       const data = { size: String(spec.size) };
       if ((await ask('GET', \`\${maps}/a-server\`))?.data.size === data.size) return;
       // As a client of a database that does not answer.
       await new Promise((resolve) => setTimeout(resolve, 1_000));
       const object = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'a-server' }, data };
       await ask('PUT', \`\${maps}/a-server\`, object) ?? (await ask('POST', maps, object));
     });`,
  );
  const run = await playRun({ ...timing, patienceMs: 1_500, command }, { plans: [], seed: 1 }, signal);
  expect(run.objects['configmaps default/a-server']).toMatchObject({ data: { size: '2' } });
  // With a fault it may wait as long.
  expect(patienceOf({ ...timing, patienceMs: 1_500, reference: learnReference([run]) }, 0)).toBeGreaterThan(2_000);
});

cases.set('a controller that writes a field again and again comes to rest where the field is ignored', async () => {
  const command = commandOfModule(
    'restless',
    `const patch = (object) => ask('PATCH', \`\${maps}/a-server\`, object);
     let looks = 0;
     const look = () => patch({ metadata: { annotations: { looks: String(looks++) } } });
     setInterval(look, 100);
     await follow(boxes, async ({ spec }) => {
       const data = { size: String(spec.size) };
       const object = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'a-server' }, data };
       // Writes that do not count are under way together with the one that does.
       const [, patched] = await Promise.all([look(), patch({ data }), look(), look()]);
       patched ?? (await ask('POST', maps, object));
     });`,
  );
  const test = { ...timing, command, ignored: ['metadata.annotations.looks'] };
  const { isSettled, writes } = await playRun(test, { plans: [], seed: 1 }, signal);
  expect(isSettled).toBe(true);
  const patch = 'patch configmaps/a-server';
  expect(writes).toEqual(['create configmaps/a-server', patch, patch]);
});

cases.set('controllers in one process that each have a service account', async () => {
  const command = commandOfModule(
    'accounts',
    `import { request } from 'node:https';
     const [group, subject] = ['rbac.authorization.k8s.io', { kind: 'ServiceAccount', name: 'default', namespace: 'default' }];
     const roleRef = { apiGroup: group, kind: 'ClusterRole', name: 'cluster-admin' };
     const binding = { metadata: { name: 'all' }, roleRef, subjects: [subject] };
     await ask('POST', \`/apis/\${group}/v1/clusterrolebindings\`, binding);
     const { status } = await ask('POST', '/api/v1/namespaces/default/serviceaccounts/default/token', { spec: {} });
     const server = /server: (.+)/.exec(readFileSync(process.env.KUBECONFIG, 'utf8'))[1];
     const headers = { authorization: \`Bearer \${status.token}\`, 'content-type': 'application/json' };
     await follow(boxes, async ({ spec }) => {
       const call = request(server + maps, { method: 'POST', headers, rejectUnauthorized: false });
       call.end(JSON.stringify({ metadata: { name: \`size-\${spec.size}\` } }));
       await new Promise((resolve) => call.on('response', (answer) => answer.resume().on('end', resolve)));
     });`,
  );
  const { writes } = await playRun({ ...timing, patienceMs: 1_500, command }, { plans: [], seed: 1 }, signal);
  expect(writes).toContain('create configmaps/size-1');
});

cases.set('a controller without informers, which writes a node and an object with a random name', async () => {
  const command = commandOfModule(
    'poller',
    `const retry = (write) => write().catch(() => retry(write));
     const create = (name, data) => retry(() => ask('POST', maps, { metadata: { name }, data }));
     while ((await ask('GET', \`\${boxes}/a\`)) === undefined) await new Promise((resolve) => setTimeout(resolve, 50));
     await create(\`key-\${crypto.randomUUID().slice(0, 8)}\`);
     await ask('PATCH', '/api/v1/nodes/node-1', { metadata: { labels: { box: 'a' } } }).catch(() => {});
     setInterval(() => {}, 1_000);`,
  );
  const test = { ...timing, workload: { ...workload, steps: workload.steps.slice(0, 1) }, patienceMs: 1_000, command };
  const reference = learnReference(await Promise.all([1, 2].map((seed) => playRun(test, { plans: [], seed }, signal))));
  const plans = makePlans(reference, workload).plans.filter(({ pattern }) => pattern === 'error');
  const runs = await Promise.all(
    plans.map((plan) => playRun({ ...test, reference }, { plans: [plan], seed: 3 }, signal)),
  );
  expect(plans.map(planName)).toEqual(['error:create configmaps/key-*', 'error:patch nodes/node-1']);
  expect(runs.map((run) => [run.isPlayed, ...judgeRun(reference, run).map(({ key }) => key)])).toEqual([
    [true],
    [true, 'nodes node-1'],
  ]);
});

cases.set('a controller that trusts a stale cache after a restart', async () => {
  const found = await testController('stale', /^stale:.* #2$/);
  expect(found.map(summaryOf)).toContainEqual([
    'stale:boxes.example.com default/a #2',
    'failed',
    'configmaps default/a-server replaced',
  ]);
});

cases.set('a controller whose cache is behind its own writes; what went wrong first', async () => {
  const [result] = await testController('lag', /^lag:delete configmaps\/a-server$/);
  expect(result === undefined ? [] : summaryOf(result)).toEqual([
    'lag:delete configmaps/a-server',
    'failed',
    'configmaps default/a-server replaced',
  ]);
  // It takes the new server for the old one, deletes it, and makes it once more.
  expect(result?.run.difference).toMatchObject({
    object: 'configmaps default/a-server',
    // Where the machine is busy, others may have changed at the same time.
    cause: { objects: expect.arrayContaining(['boxes.example.com default/a']) },
  });
});

/** Returns whether the installed command has saved the result of a plan. */
function hasSavedResult(): boolean {
  const saved = join(scratch, 'troupe', 'controller-tests');
  return existsSync(saved) && readdirSync(saved).some((name) => readFileSync(join(saved, name), 'utf8').includes('\n'));
}

/** Starts the installed command, and ends it with Ctrl-C when `interruptAt` holds. */
async function runCommand(args: readonly string[], interruptAt: () => boolean = () => false) {
  const main = join(builtProgram(), 'cli', 'main.js');
  // Its progress is saved there.
  const env = { ...process.env, XDG_STATE_HOME: scratch };
  const child = spawn(process.execPath, [main, 'test', 'controller', ...args], { env });
  let stdout = '';
  child.stdout.on('data', (text) => {
    stdout += text;
  });
  const looking = setInterval(() => {
    // A second signal would end it at once.
    if (!child.killed && interruptAt()) child.kill('SIGINT');
  }, 20);
  const [code] = await once(child, 'close');
  clearInterval(looking);
  return { stdout, code };
}

cases.set('a controller whose result depends on a transition that it may not see; Ctrl-C, and going on', async () => {
  const report = join(scratch, 'report.xml');
  const workload = join(scratch, 'resize.yaml');
  writeFileSync(workload, `${readFileSync(join(folder, 'resize.yaml'), 'utf8')}assume: [no-subject]\n`);
  const options = ['--workload', workload, '--crds', join(folder, 'boxes.yaml'), '--junit', report];
  const speed = ['--pattern', 'hidden', '--speed', '20', '--settle', '250ms', '--jobs', '2', '--env', 'BUG=hidden'];
  const claim = ['--expect', '!configmaps.exists(c, c.metadata.name == "b-disk")'];
  const args = [...options, ...speed, ...claim, '--', 'sh', '-c', `exec ${process.execPath} ${program} $BUG`];
  const ended = await runCommand(args, hasSavedResult);
  expect(ended.stdout).toMatch(/\nENDED {3}1 of 2 plans {3}1 not run\nRun the same command again .*\n$/);
  expect(ended.code).toBe(130);
  const { stdout, code } = await runCommand(args);
  expect(stdout).toMatch(
    /^learned {2}\d+ writes from 2 runs; .*\n.*b-disk.* checked nothing: .*\nplans {4}2 hidden transitions\n {9}resuming after 1 of 2 plans; /,
  );
  expect(stdout).toContain('✗ hidden transition: boxes.example.com default/a after step 2, until step 3\n');
  expect(stdout).toContain('      data.size   expected 3, got 2\n');
  expect(stdout).toContain(" --plan 'hidden:boxes.example.com default/a #2' -- ");
  expect(stdout).toMatch(/\nFAILED {3}1 of 2 plans {3}0 not run\n$/);
  expect(code).toBe(1);
  expect(readFileSync(report, 'utf8')).toContain('<testsuites tests="2" failures="1" errors="0" skipped="0">');
});

for (const [fault, bug, plan, object] of [
  ['tries again what was done', 'timeout', /^timeout:create configmaps\/a-ticket/, 'a-ticket-*'],
  ['takes a conflict for success', 'conflict', /^conflict:update configmaps\/a-disk #2$/, 'a-disk'],
  ['forgets what was refused', 'error', /^error:create configmaps\/a-server #3$/, 'a-server'],
  ['does not expect another replica', 'replicas', /^replicas/, 'a-ticket-*'],
] as const)
  cases.set(`a controller that ${fault}`, async () => {
    const found = await testController(bug, plan);
    expect(found.map(({ verdict }) => verdict)).toEqual(['failed']);
    expect(found[0]?.errors.map(({ key }) => key).join()).toContain(`configmaps default/${object}`);
  });

cases.set('a leader that goes on writing after it was replaced', async () => {
  const found = await testController('lease', /^lease:delete configmaps/, '--leader-elect');
  expect(found.map(summaryOf)).toEqual([
    ['lease:delete configmaps/a-server', 'failed', 'configmaps default/a-disk different'],
  ]);
});

/** On a busy machine a plan may be unsure, which is no failure. */
const isFailed = ({ verdict }: PlanResult) => verdict === 'failed';

cases.set('a controller without a bug fails no plan', async () => {
  expect((await testController('none', /^/)).filter(isFailed).map(summaryOf)).toEqual([]);
});

cases.set('a controller that elects a leader fails no plan', async () => {
  expect((await testController('none', /^lease/, '--leader-elect')).filter(isFailed).map(summaryOf)).toEqual([]);
});

for (const [title, play] of sample([...cases])) test(title, play);
