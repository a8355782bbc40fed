/** `npm run check:conformance`: runs Kubernetes's end-to-end specs on Troupe, in a network that has only loopback. */

import { execFileSync, spawnSync } from 'node:child_process';
import { appendFileSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { networkInterfaces, tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { handOverFigures } from '../../bench/shared/hand-over.ts';
import { builtProgram } from '../built.ts';
import { readKnownFailures, reasonOf, type SpecResult, surprises } from './verdict.ts';
import { runSpecs, type Suite } from './worker.ts';

const usage = `npm run check:conformance -- [PATTERN…] [--others] [--jobs N] [--limit SECONDS] [--output FOLDER] [--e2e FILE]

Runs Kubernetes's conformance specs on Troupe, and compares the results with test/conformance/failing.md.
It needs Linux with unshare and ip, and Go 1.27 or newer. The first build of the suite and its kubectl takes about 15 minutes.

  PATTERN          Only specs whose names match one of these regular expressions.
  --others         Runs the other specs of sig-node, sig-cli, sig-auth and sig-apps instead. With a PATTERN, those of any SIG.
  --jobs N         Specs at a time, each on a cluster of its own. The default is 12; each needs 0.6 GB.
  --limit SECONDS  When a spec is interrupted. The default is 180. Specs that wait by design get 12 to 35 minutes more.
  --output FOLDER  Gets the results and the logs, in a new folder. The default is the temporary folder.
  --e2e FILE       A program that was built from test/upstream/go/e2e.`;

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    others: { type: 'boolean', default: false },
    jobs: { type: 'string', default: '12' },
    limit: { type: 'string', default: '180' },
    output: { type: 'string', default: tmpdir() },
    e2e: { type: 'string' },
    help: { type: 'boolean', default: false },
    /** Set in the network namespace, where nothing can be built. */
    troupe: { type: 'string' },
  },
});

/** Specs are labelled with these features, although a default cluster has them. */
const defaultFeatures =
  /^Feature:(ContainerRestartRules|EnvFiles|Example|HostAccess|InPlacePodVerticalScaling|NodeAuthorizer|PodLevelResources|SupplementalGroupsPolicy|UserNamespacesSupport)$/;
const waitsByDesign =
  /\[Slow\]|CronJob|\*?not\*? be restarted|monotonically|never be ready|NoExecuteTaintManager|same hostPort|resourcequota status|500 podspec updates|only pod-level|pod-level memory limit|creates slices/;
/** This one waits for several back-offs of five minutes. */
const waitsLongest = /cap back-off/;

const quote = (text: string) => text.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&');

function fail(text: string): never {
  console.error(text);
  process.exit(2);
}

const programs = join(import.meta.dirname, '../../node_modules/.cache/upstream');

/** Builds a program without optimization, which halves the time. Go fetches Kubernetes's modules. */
function build(name: string, command: readonly string[], source: string): string {
  const program = join(programs, name);
  const words = [...command, '-gcflags=all=-N -l -dwarf=false', '-o', program, source];
  const { error, status } = spawnSync('go', words, {
    cwd: join(import.meta.dirname, '../upstream/go'),
    stdio: 'inherit',
  });
  if (error) fail(`there is no Go here (${error.message}): install Go 1.27 or newer from https://go.dev/dl`);
  return status === 0 ? program : fail(`${name} does not build: see the messages above`);
}

const buildSuite = () => build('e2e.test', ['test', '-c', '-vet=off', '-ldflags=-s -w'], './e2e');

/** Builds the suite's own kubectl. With an older one, specs of sig-cli would fail as if Troupe were wrong. */
function buildKubectl(): string {
  const modules = readFileSync(join(import.meta.dirname, '../upstream/go/go.mod'), 'utf8');
  const [, gitVersion, gitMajor, gitMinor] = /k8s\.io\/kubernetes (v(\d+)\.(\d+)\S*)/.exec(modules) ?? [];
  const stamps = Object.entries({ gitVersion, gitMajor, gitMinor }).map(
    ([name, value]) => `-X k8s.io/component-base/version.${name}=${value}`,
  );
  return build('kubectl', ['build', `-ldflags=-s -w ${stamps.join(' ')}`], 'k8s.io/kubernetes/cmd/kubectl');
}

/** Some specs dial the addresses of nodes, pods and Services, which may be real machines in the user's network. */
function runIsolated(): number {
  const env = { ...process.env, PATH: `${dirname(buildKubectl())}:${process.env.PATH}` };
  const built = ['--e2e', resolve(values.e2e ?? buildSuite()), '--troupe', join(builtProgram(), 'cli', 'main.js')];
  const namespace = ['--net', ...(process.getuid?.() === 0 ? [] : ['--map-root-user'])];
  const command = [process.execPath, import.meta.filename, ...process.argv.slice(2), ...built];
  const inside = ['sh', '-c', 'ip link set lo up && exec "$@"', 'sh', ...command];
  const { error, status } = spawnSync('unshare', [...namespace, ...inside], { env, stdio: 'inherit' });
  return error ? fail(`no network namespace can be made (${error.message}): run this on Linux`) : (status ?? 1);
}

/** Returns the names of the specs that are asked for, and Ginkgo's flags for them. */
function chooseSpecs(e2e: string): { names: string[]; choice: string[] } {
  const listed = execFileSync(e2e, ['--list-tests'], { encoding: 'utf8', maxBuffer: 1e8, stdio: 'pipe' });
  // These need a feature, a cloud or a machine that a default cluster lacks, or are known upstream to fail by chance.
  const features = [...new Set(listed.match(/(?<=\[)Feature:[^\]]+/g))].filter((one) => !defaultFeatures.test(one));
  const outOfReach = String.raw`\[(${[...features.map(quote), 'Disruptive|Flaky|Alpha|Conformance'].join('|')})\]`;
  const sigs = positionals.length === 0 ? 'node|cli|auth|apps' : '[a-z-]+';
  const group = values.others ? String.raw`\[sig-(${sigs})\]` : String.raw`\[Conformance\]`;
  const names = [...new Set(listed.match(/(?<=\.go:\d+: ).*/g))].filter(
    (name) =>
      new RegExp(group).test(name) &&
      !(values.others && new RegExp(outOfReach).test(name)) &&
      (positionals.length === 0 || positionals.some((pattern) => new RegExp(pattern).test(name))),
  );
  const exact = names.map((name) => `--ginkgo.focus=${quote(name)}$`);
  const whole = [`--ginkgo.focus=${group}`, ...(values.others ? [`--ginkgo.skip=${outOfReach}`] : [])];
  return { names, choice: positionals.length === 0 ? whole : exact };
}

async function runSuite(e2e: string, troupe: string): Promise<number> {
  if (Object.keys(networkInterfaces()).join() !== 'lo') fail('this network has more than loopback: omit --troupe');
  const { names, choice } = chooseSpecs(e2e);
  if (names.length === 0) fail('no spec has such a name');
  mkdirSync(values.output, { recursive: true });
  const folder = mkdtempSync(join(resolve(values.output), 'conformance-'));
  for (const name of ['claims', 'failed']) mkdirSync(join(folder, name));
  const limitOf = (spec: string) =>
    Number(values.limit) + (waitsLongest.test(spec) ? 2100 : waitsByDesign.test(spec) ? 720 : 0);
  const suite: Suite = { e2e, troupe, choice, folder, limitOf };
  console.log(`${names.length} specs; results and logs are in ${folder}`);

  const known = readKnownFailures();
  const results: SpecResult[] = [];
  const report = (spec: SpecResult) => {
    const { name, result, seconds, message, log } = spec;
    const file = result === 'failed' ? `failed/${results.length}.log` : '';
    results.push({ ...spec, log: '' });
    if (file !== '') writeFileSync(join(folder, file), `${name}\n${log}\n${message}\n`);
    const why = message.replace(/\s+/g, ' ').slice(0, 400);
    appendFileSync(join(folder, 'results.tsv'), `${[name, result, seconds, file, why].join('\t')}\n`);
    console.log(`${result.padEnd(7)} ${String(seconds).padStart(4)} s  ${name}`);
    if (file !== '') console.log(`${' '.repeat(16)}${reasonOf(known, name) ?? file}`);
  };
  process.setMaxListeners(0);
  let started = 0;
  const work = async () => {
    let hasBegun = true;
    while (hasBegun && readdirSync(join(folder, 'claims')).length < names.length)
      hasBegun = await runSpecs(suite, ++started, report);
  };
  await Promise.all(Array.from({ length: Math.min(Number(values.jobs), names.length) }, work));

  const unexpected = surprises(names, results, known);
  const count = (wanted: SpecResult['result']) => results.filter(({ result }) => result === wanted).length;
  for (const line of unexpected) console.log(line);
  if (count('skipped') > 0) console.log(`${count('skipped')} skipped themselves`);
  console.log(`${count('passed')} passed, ${count('failed')} failed; ${unexpected.length} not as failing.md says`);
  handOverFigures({ passed: count('passed'), failed: count('failed'), skipped: count('skipped') });
  return unexpected.length === 0 ? 0 : 1;
}

const isCount = (text: string) => /^[1-9]\d{0,4}$/.test(text);
if (values.help) console.log(usage);
else if (!isCount(values.jobs) || !isCount(values.limit)) fail('--jobs and --limit take a whole number above 0');
else if (values.troupe === undefined) process.exitCode = runIsolated();
else process.exitCode = await runSuite(values.e2e ?? '', values.troupe);
