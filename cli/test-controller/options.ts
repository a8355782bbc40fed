/** The options of `troupe test controller`. */

import { resolve } from 'node:path';
import { outputKinds } from '../../engine/disk/output-kinds.ts';
import { kubeconfigKind } from '../../gateway/live/kubeconfig.ts';
import type { ControllerCommand } from '../../lab/controller/controller-command.ts';
import type { CommandForPlan } from '../../lab/controller/describe-error.ts';
import { bugPatterns } from '../../lab/controller/patterns.ts';
import type { AttachedCommand, ControllerTest } from '../../lab/controller/processes/controller-test.ts';
import type { Isolation } from '../../lab/controller/processes/isolated-process.ts';
import { shellQuote } from '../../protocol/text/shell-quote.ts';
import { limitJobs } from '../lab/seeds.ts';
import { badValue, parseWholeNumber, UsageError } from '../shared/arguments.ts';
import { flag, option, outputFile, outputFolder, under } from '../shared/cli-command.ts';
import { repeatedValues } from '../shared/repeated-options.ts';
import { parsePositiveDuration } from '../trace/units.ts';

/** The arguments. */
export const testControllerArgs = {
  program: {
    type: 'positional',
    description: 'The controller; its own arguments come after --',
    required: false,
  },
  ...under('controller', {
    virtual: flag('Runs a Go package or .wasm file in virtual time, where each plan repeats exactly'),
    manifests: option(
      'PATH',
      'With --virtual: its own manifests, which start it in pods, with its webhooks; may be repeated',
    ),
    crds: option('PATH', 'Manifests to apply before the controller starts; may be repeated'),
    env: option(
      'NAME=VALUE',
      'An environment variable; may be repeated. KUBECONFIG is set, and $KUBECONFIG expands to its value',
    ),
    attach: option('COMMAND', 'For a controller that runs elsewhere: the command that kills and restarts it'),
    kubeconfig: outputFile(
      option('FILE', 'With --attach: the kubeconfig to write for each run (default: controller.kubeconfig)'),
      kubeconfigKind,
    ),
    'host-network': flag('Lets the controller reach other machines; its copies then share their ports'),
  }),
  ...under('test', {
    workload: option('FILE', 'What users do: steps as in a story'),
    expect: option(
      'CONDITION',
      'What must hold at the end: a condition as in a story, or a CEL expression; may be repeated',
    ),
    ignore: option('FIELD', 'A field that may differ, such as status.lastSeen; may be repeated'),
    speed: option('N', 'How much faster than real time the cluster runs (default: 10)'),
    settle: option('TIME', 'How long without writes ends a run; five times as long if the run differs (default: 2s)'),
  }),
  ...under('plan', {
    pattern: option('PATTERN', `Only plans of this pattern: ${bugPatterns.join(', ')}; may be repeated`),
    plan: option('PLAN', 'Only this plan, by its name or its number: crash:3'),
    list: flag('Lists the plans with their numbers and names, and runs none'),
    fresh: flag('Runs all plans, including those that an interrupted run of the same command finished'),
    jobs: option('N', 'The number of parallel runs (default: as many as the cores can handle)'),
  }),
  ...under('output', {
    json: flag('Prints JSON, one object per line; the last one is the outcome'),
    junit: outputFile(option('FILE', 'Writes a JUnit report'), outputKinds.junit),
    record: outputFolder(option('DIR', 'Writes a page and a trace of each failing plan to this folder')),
  }),
} as const;

/** The parsed options. */
export interface TestControllerOptions {
  readonly command: ControllerTest['command'];
  /** Whether the program is a Go package or a `.wasm` file, which runs in virtual time. */
  readonly isVirtual: boolean;
  readonly workload: string;
  readonly crds: readonly string[];
  /** The manifests that start the controller. */
  readonly manifests: readonly string[];
  readonly expected: readonly string[];
  /** The fields that may differ. */
  readonly ignored: readonly string[];
  readonly patterns: readonly string[];
  readonly plan: string | undefined;
  /** Whether the plans are only listed. */
  readonly isList: boolean;
  readonly isJson: boolean;
  /** Undefined for as many runs as the machine can handle. */
  readonly jobs: number | undefined;
  readonly speed: number;
  readonly settleMs: number;
  readonly junit: string | undefined;
  readonly record: string | undefined;
  /** Whether the results of an ended run are not used. */
  readonly isFresh: boolean;
  /** What the controller has for itself. */
  readonly isolation: Isolation;
  /** Returns the command line that plays one plan. */
  readonly again: CommandForPlan;
}

type Args = Readonly<Record<string, unknown>>;

/** Parses the options. @throws UsageError */
export function parseTestOptions(args: Args, rawArgs: readonly string[]): TestControllerOptions {
  const text = (name: string) => args[name] as string | undefined;
  const workload = text('workload');
  if (workload === undefined)
    throw new UsageError(
      'troupe test controller needs a workload',
      'write --workload FILE; see docs/reference/controller-tests.md',
    );
  const own = ownArgs(rawArgs);
  const patterns = repeatedValues(own, 'pattern');
  const unknown = patterns.find((pattern) => !bugPatterns.some((one) => one === pattern));
  if (unknown !== undefined)
    throw badValue('pattern', 'a bug pattern', unknown, `the patterns are ${bugPatterns.join(', ')}`);
  const isVirtual = args.virtual === true;
  if (isVirtual) refuseLiveOptions(args);
  else if (args.manifests !== undefined)
    throw new UsageError(
      '--manifests needs --virtual: a real process runs in no pod',
      'add it, or pass the CRDs with --crds',
    );
  return {
    isVirtual,
    command: parseAttached(args) ?? {
      ...parseCommand(args, rawArgs),
      env: parseEnvironment(repeatedValues(own, 'env')),
    },
    workload,
    crds: repeatedValues(own, 'crds'),
    manifests: repeatedValues(own, 'manifests'),
    expected: repeatedValues(own, 'expect'),
    ignored: repeatedValues(own, 'ignore'),
    patterns,
    plan: text('plan'),
    isList: args.list === true,
    isJson: args.json === true,
    // An attached controller serves one cluster at a time.
    jobs: text('attach') === undefined ? limitJobs(parseWholeNumber('jobs', text('jobs'), 1)) : 1,
    speed: parseWholeNumber('speed', text('speed'), 1) ?? 10,
    settleMs: parsePositiveDuration('settle', text('settle')) ?? 2_000,
    junit: text('junit'),
    record: text('record'),
    isFresh: args.fresh === true,
    // The command of an attached controller uses what is there, and a virtual one uses nothing of it.
    isolation:
      isVirtual || text('attach') !== undefined ? 'none' : args['host-network'] === true ? 'processes' : 'network',
    again: (plan) => commandForPlan(rawArgs, plan),
  };
}

/** Why options make no sense in virtual time. */
const liveOptions = {
  attach: 'Troupe runs the controller itself',
  kubeconfig: 'Troupe runs the controller itself',
  'host-network': 'the controller has no real network',
  speed: 'virtual time always runs as fast as it can',
};

function refuseLiveOptions(args: Args): void {
  for (const [name, reason] of Object.entries(liveOptions))
    if (args[name] !== undefined && args[name] !== false)
      throw new UsageError(`--${name} cannot be used with --virtual: ${reason}`, 'omit one of them');
}

/** Parses the options of a controller that is started elsewhere; undefined without them. @throws UsageError */
function parseAttached({ attach, kubeconfig, _ }: Args): AttachedCommand | undefined {
  if (attach === undefined) {
    if (kubeconfig === undefined) return undefined;
    throw new UsageError('--kubeconfig needs --attach', 'omit it: KUBECONFIG points the controller to its cluster');
  }
  const [program] = _ as readonly string[];
  if (program === undefined)
    return {
      restart: attach as string,
      kubeconfig: resolve((kubeconfig as string | undefined) ?? 'controller.kubeconfig'),
    };
  throw new UsageError(`--attach starts the controller, and so does ${program}`, 'omit one of them');
}

/** Returns the arguments before `--`; those after it are the controller's. */
function ownArgs(rawArgs: readonly string[]): readonly string[] {
  const end = rawArgs.indexOf('--');
  return end < 0 ? rawArgs : rawArgs.slice(0, end);
}

function parseCommand(args: Args, rawArgs: readonly string[]): Pick<ControllerCommand, 'program' | 'args'> {
  const rest = rawArgs.slice(ownArgs(rawArgs).length + 1);
  const own = (args._ as readonly string[]).slice(0, (args._ as readonly string[]).length - rest.length);
  if (own.length > 1)
    throw new UsageError(`there are two controllers: ${own.join(' and ')}`, 'write arguments of a controller after --');
  const [program, ...programArgs] = [...own, ...rest];
  if (program !== undefined) return { program, args: programArgs };
  throw new UsageError('troupe test controller needs a controller', 'name its program, such as ./manager');
}

function parseEnvironment(pairs: readonly string[]): Record<string, string> {
  return Object.fromEntries(
    pairs.map((pair) => {
      const [, name, value] = /^([^=]+)=(.*)$/s.exec(pair) ?? [];
      if (name !== undefined && value !== undefined) return [name, value];
      throw badValue('env', 'NAME=VALUE', pair, 'write --env NAME=VALUE');
    }),
  );
}

/** Returns the command line with one plan in place of the options that choose plans or write files. */
function commandForPlan(rawArgs: readonly string[], plan: string): string {
  const own = ownArgs(rawArgs);
  const left = ['pattern', 'plan', 'junit', 'record'];
  const kept = own.filter((arg, i) => {
    const isLeft = (text = '') => left.some((name) => text === `--${name}`);
    const isOther = ['--fresh', '--list', '--json'].includes(arg) || left.some((name) => arg.startsWith(`--${name}=`));
    return !isLeft(arg) && !isLeft(own[i - 1]) && !isOther;
  });
  const rest = rawArgs.slice(own.length);
  return ['troupe test controller', ...[...kept, '--plan', plan, ...rest].map(shellQuote)].join(' ');
}
