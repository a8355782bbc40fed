/** The options of `troupe check`. */

import { fstatSync, readFileSync } from 'node:fs';
import type { UpgradeChoices } from '../../check/cluster/pools.ts';
import type { CheckCluster } from '../../check/report/check-report.ts';
import { type RepositoryFiles, repositoryDisk } from '../../cluster/files/repository-disk.ts';
import { outputKinds } from '../../engine/disk/output-kinds.ts';
import { applicationFileName } from '../../story/application/file/file-format.ts';
import { jobsArg, parseJobs } from '../lab/seeds.ts';
import { pageArgs, parsePageAccess } from '../live/page-access.ts';
import { badValue, parseWholeNumber, UsageError } from '../shared/arguments.ts';
import { type CommandLine, flag, input, option, outputFile, positional, under } from '../shared/cli-command.ts';
import { contextArg, parseContext } from '../shared/context-option.ts';
import { refuseToChangeExamples } from '../shared/examples.ts';
import { repeatedValues } from '../shared/repeated-options.ts';
import { parseUpgradeChoices } from './upgrade-options.ts';

/** The arguments of the command. */
export const checkArgs = {
  path: input({
    ...positional('Manifests, a Kustomize overlay, a Helm chart or a cluster dump; also Compose files and telemetry', {
      isList: true,
    }),
    required: false,
  }),
  ...under('cluster', {
    context: contextArg,
    drain: option(
      'NODE|SELECTOR',
      'Rehearses only kubectl drain of these nodes, instead of the upgrade; can be repeated',
    ),
    strategy: option(
      '[POOL=]NAME',
      'How nodes are upgraded: gke, eks, aks, karpenter, replace or in-place (default: by their labels)',
    ),
    surge: option('[POOL=]N', "How many nodes are upgraded at a time, such as 2 or 33% (default: the provider's)"),
  }),
  ...under('application', {
    target: option('NAME', 'One of the targets that --all lists (default: all of production)'),
    entry: option('SERVICE[:PORT]', 'Where clients enter; can be repeated (default: found in the manifests)'),
    app: option('FILE', `What is known about the application, with your corrections (default: ${applicationFileName})`),
    values: option('FILE', 'Values for a Helm chart; can be repeated'),
    offline: flag('Fetches nothing, and takes charts only from the cache'),
  }),
  ...under('check', {
    fix: flag('Writes the fixes into the manifests; prints patches for overlays, charts and dumps'),
    base: option('REF', 'Fails only for what is new or clearly worse than at this git commit'),
    strict: flag('Exits with 3 on unsimulated changes (with --base), or open questions about a cluster'),
    nodes: option('N', 'The number of simulated nodes (default: 6)'),
    zones: option('N', 'The number of their zones (default: 3)'),
    seed: option('N', 'The random seed; the same seed gives the same report (default: 1)'),
    jobs: jobsArg,
  }),
  ...under('output', {
    all: flag('Prints every finding, assumption and target in full'),
    json: flag('Prints the report as one JSON object'),
    report: outputFile(option('FILE', 'Writes the report as one HTML file'), outputKinds.page),
    page: flag('Serves the report as a web page, which runs the story of each finding'),
    'page-port': pageArgs['page-port'],
    junit: outputFile(option('FILE', 'Writes a JUnit report with a test case for each scenario'), outputKinds.junit),
    sarif: outputFile(option('FILE', 'Writes a SARIF report for code scanning'), outputKinds.sarif),
    github: flag('Also prints annotations for GitHub Actions, and writes the summary of the job'),
  }),
};

/** The parsed options. */
export interface CheckCommandOptions {
  /** With a context, only its name. */
  readonly paths: readonly string[];
  readonly context: string | undefined;
  readonly drained: readonly string[];
  readonly choices: UpgradeChoices;
  readonly target: string | undefined;
  readonly entry: string[];
  readonly applicationFile: string;
  readonly values: string[];
  readonly isOffline: boolean;
  readonly writesFixes: boolean;
  readonly base: string | undefined;
  readonly isStrict: boolean;
  readonly cluster: Partial<CheckCluster>;
  readonly seed: number;
  readonly jobs: number;
  readonly showsAll: boolean;
  readonly asJson: boolean;
  readonly report: string | undefined;
  /** Undefined without a page. */
  readonly pagePort: number | undefined;
  readonly junit: string | undefined;
  readonly sarif: string | undefined;
  readonly isOnGithub: boolean;
}

/** Parses the options. @throws UsageError */
export function parseCheckOptions({ args, rawArgs }: CommandLine<typeof checkArgs>): CheckCommandOptions {
  const { base, report, junit, sarif } = args;
  if (report !== undefined && !/\.html?$/i.test(report))
    throw badValue('report', 'a file that ends in .html', report, 'write --report report.html, or use --json');
  if (base === '' || base?.startsWith('-'))
    throw badValue('base', 'a git branch, tag or commit', base, 'write, for example, --base origin/main');
  if (base !== undefined && args._.includes(standardInput))
    throw new UsageError('--base cannot find standard input in an earlier commit', 'pass files, or omit --base');
  if (args.app === '' || args.app?.startsWith('--')) throw badValue('app', 'a file', args.app, 'write --app FILE');
  if (args.fix) refuseToChangeExamples(args._);
  const context = parseContext(args);
  const drained = repeatedValues(rawArgs, 'drain');
  const wrong = drained.find((one) => one.trim() === '' || one.startsWith('-'));
  if (wrong !== undefined) throw badValue('drain', 'a node or a label selector', wrong, 'write --drain NODE');
  return {
    paths: context === undefined ? args._ : [context],
    context,
    drained,
    choices: parseUpgradeChoices(rawArgs),
    target: args.target,
    entry: repeatedValues(rawArgs, 'entry'),
    applicationFile: args.app ?? applicationFileName,
    values: repeatedValues(rawArgs, 'values'),
    isOffline: args.offline === true,
    writesFixes: args.fix === true,
    base,
    isStrict: args.strict === true,
    cluster: parseCluster(parseWholeNumber('nodes', args.nodes, 1), parseWholeNumber('zones', args.zones, 1)),
    seed: parseWholeNumber('seed', args.seed, 0) ?? 1,
    jobs: parseJobs(args.jobs),
    showsAll: args.all === true,
    asJson: args.json === true,
    report,
    pagePort: parsePageAccess(args)?.port,
    junit,
    sarif,
    isOnGithub: args.github === true,
  };
}

/** The path that stands for standard input. */
export const standardInput = '-';

/** More nodes only make a check slower. */
const nodesMax = 100;

function parseCluster(nodes: number | undefined, zones: number | undefined): Partial<CheckCluster> {
  if (Math.max(nodes ?? 0, zones ?? 0) > nodesMax) {
    throw new UsageError(
      `a check simulates at most ${nodesMax} nodes`,
      'a few in each zone are enough: they always have room for all pods',
    );
  }
  if (zones === undefined) return nodes === undefined ? {} : { nodes };
  if (zones > (nodes ?? zones))
    throw new UsageError(`--zones ${zones} is more than --nodes ${nodes}`, 'give each zone a node');
  return nodes === undefined && zones <= 3 ? { zones } : { nodes: nodes ?? Math.min(2 * zones, nodesMax), zones };
}

/** Returns the disk on which a check reads and writes. For a base, `paths` are those in its copy. */
export function filesOfCheck(options: CheckCommandOptions, paths = options.paths): RepositoryFiles {
  const { values, applicationFile, report, junit, sarif } = options;
  // The default is not named by the user, so it may not be a link to anywhere.
  const application = applicationFile === applicationFileName ? undefined : applicationFile;
  const files = repositoryDisk([
    ...paths,
    ...values,
    ...[application, report, junit, sarif].filter((one) => one !== undefined),
  ]);
  if (!paths.includes(standardInput)) return files;
  return {
    ...files,
    kindOf: (path) => (path === standardInput ? 'file' : files.kindOf(path)),
    read: (path) => (path === standardInput ? [readStandardInput()] : files.read(path)),
  };
}

let piped: Uint8Array | undefined;

/** It can be read only once. A pipe is opened by its name, since the descriptor may be set not to wait. */
function readStandardInput(): Uint8Array {
  piped ??= readFileSync(fstatSync(0).isFIFO() ? '/dev/stdin' : 0);
  return piped;
}
