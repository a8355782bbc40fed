/** The plan of a container's process, from its command, its image's program and the program set in its pod. */

import type { CommandReply, ContainerProgram } from '../../protocol/container-program.ts';
import type { ContainerConfig } from '../../protocol/messages/cri.ts';
import type { Invocation, ProgramStart, TermDelivery } from './executable.ts';
import { startsServer } from './server-commands.ts';
import { isFile } from './shell/known-programs.ts';
import { parseSeconds } from './shell/process-programs.ts';
import { stockServerOf } from './stock-servers.ts';
import { type DependencyTarget, targetOf } from './workload/dependency.ts';

/** What a process will do if nothing happens to it. */
export interface ProcessPlan {
  readonly workload: ContainerProgram;
  /** The ms from the start until it listens. */
  readonly startupMs: number;
  /** The ms from the start until it ends by itself, Infinity for never. */
  readonly endsAfterMs: number;
  readonly exitCode: number;
  readonly ports: readonly number[];
  /** The targets of its dependencies, in the same order. */
  readonly targets: readonly DependencyTarget[];
  /**
   * Whether SIGTERM ends it. A shell or `sleep` has no handler, and the kernel's default action does not apply to the
   * first process of a namespace. So only SIGKILL ends it.
   */
  readonly handlesTerm: boolean;
  /** Set if its command has started the program, with the command line of that. */
  readonly term?: TermDelivery;
  readonly argv?: readonly string[];
  /** False while its command runs, since the rest of the plan is not known yet. */
  readonly isWhole: boolean;
  /** The ms from the start until its command became the image's program, if it has. */
  readonly servesFromMs?: number;
  /** The name of the executable that its command has become. The log then has only what that prints. */
  readonly executable?: string;
  /** How its command has started the image's unchanged program. */
  readonly invocation?: Invocation;
}

/** The ms that a task takes if nothing is known about its program. */
const taskMs = 5000;

/** The default memory of a program. Most programs are small, and each stays within half of its limit. */
export const defaultMemoryBytes = 24 * 1024 * 1024;

/** The plan of a process while its command runs. */
export const scriptPlan: ProcessPlan = {
  workload: {},
  startupMs: 0,
  endsAfterMs: Number.POSITIVE_INFINITY,
  exitCode: 0,
  ports: [],
  targets: [],
  handlesTerm: false,
  isWhole: false,
};

/** Plans a command. The end of a plain `sleep`, which many containers run, is known without running it. */
export function planCommand(image: ContainerProgram, argv: readonly string[]): ProcessPlan {
  const [name = '', time = ''] = argv;
  const isSleep = argv.length === 2 && /(^|\/)sleep$/.test(name) && findReply(image, argv) === undefined;
  const endsAfterMs = isSleep ? parseSeconds(time) : undefined;
  return endsAfterMs === undefined ? scriptPlan : { ...scriptPlan, endsAfterMs, isWhole: true };
}

/**
 * Plans a program. One that is set for the container overrides its command, and the command overrides the image's own.
 *
 * @param servesFromMs the ms after which its command became the image's program, or undefined if it has no command
 */
export function planProcess(
  config: ContainerConfig,
  image: ContainerProgram,
  servesFromMs?: number,
  start?: ProgramStart,
): ProcessPlan {
  if (servesFromMs === undefined) return planServer(config, programOf(config, image), 0, undefined);
  // The image of an operating system has no server. A container with ports has installed one, or runs BusyBox's.
  const isInstalled = config.ports.length > 0 && image.startupMs === 0 && shellImage.test(config.image);
  const plan = planServer(config, isInstalled ? {} : image, servesFromMs, start?.argv);
  return { ...plan, servesFromMs, ...(start && { term: start.term, argv: start.argv }) };
}

/** Returns the program that runs without a command. The container's settings override those of its image. */
export function programOf({ workload }: ContainerConfig, image: ContainerProgram): ContainerProgram {
  if (workload === undefined) return image;
  // The end is taken only from the container's settings. Otherwise a shell's image would end at once.
  const { exitAfterMs, exitCode, taskMs, taskCpuMs, applies, stock, ...lasting } = image;
  return { ...lasting, ...workload };
}

/** Returns what a command answers, if the program's description says so. */
export function findReply({ commands }: ContainerProgram, argv: readonly string[]): CommandReply | undefined {
  return commands?.find(({ match }) => containsWords(argv, match));
}

/** Returns whether a command line contains words in this order. */
export function containsWords(argv: readonly string[], words: string): boolean {
  const line = argv.join(' ');
  let from = 0;
  return words.split(/\s+/).every((word) => {
    const at = line.indexOf(word, from);
    from = at + word.length;
    return at >= 0;
  });
}

/** Returns the command that a container runs instead of its image's program, or undefined if it runs the program. */
export function commandOf({
  command,
  args,
  workload,
  image,
  stdin,
  tty,
}: ContainerConfig): readonly string[] | undefined {
  if (workload !== undefined) return undefined;
  if (command !== undefined && command.length > 0) return [...command, ...(args ?? [])];
  if (args?.[0] === 'istio-iptables') return ['pilot-agent', ...args];
  // The shell of such an image ends at once without input. With input it is an interactive shell.
  if ((stdin || tty) && args === undefined && shellImage.test(image))
    return [/busybox|alpine/.test(image) ? 'sh' : 'bash'];
  // Arguments alone go to the image's entry point. Many entry points run them if they are a command.
  const [name = ''] = args ?? [];
  return name !== '' && (shellImage.test(image) || (isFile(name) && !subcommands.has(name))) ? args : undefined;
}

/** Words that are more often subcommands of a program than commands: `troupe cluster join`, `go test`. */
const subcommands: ReadonlySet<string> = new Set(['env', 'find', 'host', 'kill', 'sort', 'test']);

/** Images of an operating system, whose program is a shell. */
export const shellImage = /(^|\/)(busybox|alpine|debian|ubuntu|fedora|centos)(:[^/]*)?$/;

/** That of CoreDNS in an empty cluster, with an empty cache: 54 MB less the 35 that it counts for a cache and queries. */
const dnsServerBytes = 19_000_000;

/** Returns the bytes that a program uses from its start on. */
export function baseMemoryBytes(workload: ContainerProgram, limitBytes: number | undefined): number {
  if (workload.dnsServer !== undefined) return workload.memoryBytes ?? dnsServerBytes;
  return workload.memoryBytes ?? Math.min(defaultMemoryBytes, (limitBytes ?? Number.POSITIVE_INFINITY) / 2);
}

function unique(ports: readonly number[]): readonly number[] {
  return ports.length < 2 ? ports : [...new Set(ports)];
}

function planServer(
  config: ContainerConfig,
  workload: ContainerProgram,
  fromMs: number,
  argv: readonly string[] | undefined,
): ProcessPlan {
  const { startupMs = 500, exitCode = 0, ports } = workload;
  const { exitAfterMs = defaultEndMs(config, workload, startupMs, argv) } = workload;
  return {
    workload,
    startupMs: fromMs + startupMs,
    endsAfterMs: fromMs + exitAfterMs,
    exitCode,
    ports: unique(ports ?? declaredPorts(config, workload)),
    targets: (workload.dependencies ?? []).map((dependency) => targetOf(dependency, config.env)),
    handlesTerm: true,
    isWhole: true,
  };
}

function declaredPorts(config: ContainerConfig, workload: ContainerProgram): readonly number[] {
  const stock = stockServerOf(config, workload);
  if (stock !== undefined) return [stock.port];
  return config.ports.length === 0
    ? (workload.defaultPorts ?? [])
    : config.ports.map(({ containerPort }) => containerPort);
}

/** The fields that say nothing about how long a program runs. */
const besides: ReadonlySet<string> = new Set([
  'applies',
  'commands',
  'files',
  'launchErrorRate',
  'launchMs',
  'launchMsMax',
  'says',
  'user',
]);

/** Returns the ms after which a program ends that has no time of its own. A well-known server does not, even as a task. */
function defaultEndMs(
  config: ContainerConfig,
  workload: ContainerProgram,
  startupMs: number,
  argv: readonly string[] | undefined,
): number {
  if (!config.isInit && !config.isTask) return Number.POSITIVE_INFINITY;
  // A user's program exits by itself, also in an init container.
  if (workload.taskCpuMs !== undefined || workload.program !== undefined) return Number.POSITIVE_INFINITY;
  const isServer = startsServer(argv === undefined ? config : { image: config.image, command: argv });
  if (isServer && config.workload?.taskMs === undefined) return Number.POSITIVE_INFINITY;
  if (config.isInit) return startupMs;
  const isUnknown = config.workload === undefined && Object.keys(workload).every((field) => besides.has(field));
  return workload.taskMs ?? (isUnknown ? taskMs : Number.POSITIVE_INFINITY);
}
