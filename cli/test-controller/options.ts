/** The options of `troupe test-controller`. */

import { resolve } from 'node:path';
import type { ArgsDef } from 'citty';
import { shellQuote } from '../../deploy/text/shell-quote.ts';
import type { ControllerCommand } from '../../harness/controller/controller-process.ts';
import type { AttachedCommand, ControllerTest } from '../../harness/controller/controller-test.ts';
import type { Isolation } from '../../harness/controller/isolated-process.ts';
import type { CommandForPlan } from '../../lab/controller/describe-error.ts';
import { bugPatterns } from '../../lab/controller/patterns.ts';
import { parseDuration } from '../../protocol/flags.ts';
import { limitJobs } from '../lab/seeds.ts';
import { parseWholeNumber, UsageError } from '../shared/arguments.ts';
import { repeatedValues } from '../shared/repeated-options.ts';

/** The arguments. */
export const testControllerArgs = {
  program: {
    type: 'positional',
    description: 'The controller; its own arguments come after --',
    required: false,
  },
  workload: { type: 'string', description: 'What users do: steps as in a story', valueHint: 'FILE.yaml' },
  crds: {
    type: 'string',
    description: 'Manifests that are there before the controller starts; may be repeated',
    valueHint: 'PATH',
  },
  env: {
    type: 'string',
    description:
      'A variable of its environment; may be repeated. KUBECONFIG is set, and $KUBECONFIG stands for its value',
    valueHint: 'NAME=VALUE',
  },
  attach: {
    type: 'string',
    description: 'For a controller that is started elsewhere: the command that kills it and starts it again',
    valueHint: 'COMMAND',
  },
  kubeconfig: {
    type: 'string',
    description: 'With --attach: the file that leads it to the cluster of each run; by default controller.kubeconfig',
    valueHint: 'FILE',
  },
  expect: {
    type: 'string',
    description: 'What must hold at the end: a condition as in a story, or a CEL expression; may be repeated',
    valueHint: 'CONDITION',
  },
  ignore: {
    type: 'string',
    description: 'A field that may differ, such as status.lastSeen; may be repeated',
    valueHint: 'FIELD',
  },
  pattern: {
    type: 'string',
    description: `Only plans of this pattern: ${bugPatterns.join(', ')}; may be repeated`,
    valueHint: 'PATTERN',
  },
  plan: { type: 'string', description: 'Only this plan, as it was told, or by its number: crash:3', valueHint: 'PLAN' },
  list: { type: 'boolean', description: 'Shows the plans with their numbers and names, and plays none' },
  json: { type: 'boolean', description: 'Prints JSON, one object per line; the last one is the outcome' },
  jobs: {
    type: 'string',
    description: 'How many runs at a time; by default as many as the cores can handle',
    valueHint: 'N',
  },
  speed: {
    type: 'string',
    description: 'How much faster than the clock the cluster runs; by default 10',
    valueHint: 'N',
  },
  settle: {
    type: 'string',
    description: 'How long nobody writes at the end of a run; by default 2s. Five times as long where a run differs',
    valueHint: 'TIME',
  },
  junit: { type: 'string', description: 'Writes a JUnit report there', valueHint: 'FILE.xml' },
  record: {
    type: 'string',
    description: 'Writes a page and a trace of each plan that fails into this folder',
    valueHint: 'DIR',
  },
  'host-network': {
    type: 'boolean',
    description: 'Lets the controller reach other machines; then no two copies may listen on the same port',
  },
  fresh: {
    type: 'boolean',
    description: 'Plays all plans, also those that an ended run of the same command has played',
  },
} as const satisfies ArgsDef;

/** The parsed options. */
export interface TestControllerOptions {
  readonly command: ControllerTest['command'];
  readonly workload: string;
  readonly crds: readonly string[];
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
      'troupe test-controller needs a workload',
      'write --workload FILE; see docs/guides/controllers.md',
    );
  const own = ownArgs(rawArgs);
  const patterns = repeatedValues(own, 'pattern');
  const unknown = patterns.find((pattern) => !bugPatterns.some((one) => one === pattern));
  if (unknown !== undefined)
    throw new UsageError(`--pattern ${unknown} is none`, `the patterns are ${bugPatterns.join(', ')}`);
  return {
    command: parseAttached(args) ?? {
      ...parseCommand(args, rawArgs),
      env: parseEnvironment(repeatedValues(own, 'env')),
    },
    workload,
    crds: repeatedValues(own, 'crds'),
    expected: repeatedValues(own, 'expect'),
    ignored: repeatedValues(own, 'ignore'),
    patterns,
    plan: text('plan'),
    isList: args.list === true,
    isJson: args.json === true,
    // An attached controller serves one cluster at a time.
    jobs: text('attach') === undefined ? limitJobs(parseWholeNumber('jobs', text('jobs'), 1)) : 1,
    speed: parseWholeNumber('speed', text('speed'), 1) ?? 10,
    settleMs: parseTime('settle', text('settle') ?? '2s'),
    junit: text('junit'),
    record: text('record'),
    isFresh: args.fresh === true,
    // The command of an attached controller uses what is there.
    isolation: text('attach') !== undefined ? 'none' : args['host-network'] === true ? 'processes' : 'network',
    again: (plan) => commandForPlan(rawArgs, plan),
  };
}

/** Parses the options of a controller that is started elsewhere; undefined without them. @throws UsageError */
function parseAttached({ attach, kubeconfig, _ }: Args): AttachedCommand | undefined {
  if (attach === undefined) {
    if (kubeconfig === undefined) return undefined;
    throw new UsageError(
      '--kubeconfig is for --attach',
      'leave it out: KUBECONFIG leads the controller to its cluster',
    );
  }
  const [program] = _ as readonly string[];
  if (program === undefined)
    return {
      restart: attach as string,
      kubeconfig: resolve((kubeconfig as string | undefined) ?? 'controller.kubeconfig'),
    };
  throw new UsageError(`--attach starts the controller, and so does ${program}`, 'leave one of them out');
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
  throw new UsageError('troupe test-controller needs a controller', 'name its program, such as ./manager');
}

function parseEnvironment(pairs: readonly string[]): Record<string, string> {
  return Object.fromEntries(
    pairs.map((pair) => {
      const [, name, value] = /^([^=]+)=(.*)$/s.exec(pair) ?? [];
      if (name !== undefined && value !== undefined) return [name, value];
      throw new UsageError(`--env ${pair} sets nothing`, 'write --env NAME=VALUE');
    }),
  );
}

function parseTime(option: string, text: string): number {
  const ms = parseDuration(text);
  if (ms !== undefined && ms > 0) return ms;
  throw new UsageError(`--${option} ${text} is no time`, `write one such as --${option} 2s`);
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
  return ['troupe test-controller', ...[...kept, '--plan', plan, ...rest].map(shellQuote)].join(' ');
}
