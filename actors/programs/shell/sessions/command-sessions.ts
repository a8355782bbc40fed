/**
 * The scripts that run in a container, step by step. Between two steps a script waits for the container's CPU, for the
 * end of a sleep, for input, or for the result of a query.
 */

import { containerUser } from '../../../../kernel/files/users.ts';
import { unchangedProgramOf } from '../../../../protocol/container-program.ts';
import type { CallAddress } from '../../built-in-program.ts';
import { isLent, isWhollyKnown, lacksProgram } from '../../image-tools.ts';
import { originalRepository } from '../../mirrors.ts';
import { findReply, programOf } from '../../process-plan.ts';
import { stockServerOf } from '../../stock-servers.ts';
import type { ClusterQuery, CommandOutcome, ShellEnvironment } from '../command-run.ts';
import { makeScript } from '../script.ts';
import { answerQuery, stepScript } from '../script-steps.ts';
import { sendSignal } from '../signals.ts';
import { waitsForCounters } from './counter-reads.ts';
import { executablesOf, hasOwnProgram, killOrphans } from './executables.ts';
import { reportNotRun } from './not-run.ts';
import { scriptRoomBytes } from './script-memory.ts';
import { closeLeftSockets, socketsOf } from './session-sockets.ts';
import { type CommandSession, mainSessionNumber, type ShellHost } from './shell-state.ts';

/** The timeout of a query that sets none, in ms. */
const queryTimeoutMs = 5000;
/** For this long, the volumes that a container has got at its start count as current. */
const freshMs = 100;
/** The most sessions for which jobs go on in the background. A probe may leave one behind every time. */
const sessionsMax = 100;

/** Adds a session whose script has nothing to do yet. */
export function addSession(
  process: ShellHost,
  place: CommandSession['place'],
  env: Readonly<Record<string, string>>,
  number = ++process.state.sessionCount,
): CommandSession {
  const session: CommandSession = {
    number,
    place,
    script: makeScript(env, process.monotonic()),
    exec: undefined,
    isHeld: false,
    wake: undefined,
    readsVolumes: false,
    busyCores: 0,
    memoryBytes: 0,
  };
  session.script.shell.cwd = process.input.config.workingDir ?? '/';
  process.state.sessions.set(number, session);
  return session;
}

/** Returns the container's variables, with those that the runtime and the image add. */
export function variablesOf({ input }: ShellHost, hasTty = false): Record<string, string> {
  const { hostname, config, workload } = input;
  return {
    PATH: '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin',
    HOSTNAME: hostname,
    ...(hasTty && { TERM: 'xterm' }),
    ...config.env,
    HOME: config.env.HOME ?? containerUser(config, workload).home,
  };
}

/** Gives SIGTERM to the container's own script. As the first process, it ignores that unless it has a trap. */
export function terminateCommand(process: ShellHost): void {
  const session = process.state.sessions.get(mainSessionNumber);
  if (session && sendSignal(session.script.shell, 'TERM', process.monotonic())) wakeSession(process, session);
}

/** Lets a session take its next step soon. */
export function wakeSession(process: ShellHost, session: CommandSession): void {
  if (session.isHeld) return;
  cancelWake(process, session);
  session.wake = process.setTimer(0, { session: session.number });
}

/** Runs the next step of a script, and begins what it then waits for. Returns undefined if it cannot run yet. */
export function stepSession(
  process: ShellHost,
  session: CommandSession,
  overrides: Partial<ShellEnvironment> = {},
): CommandOutcome | undefined {
  if (session.isHeld) return undefined;
  cancelWake(process, session);
  // Other containers may have changed the files that it looks at.
  if (session.readsVolumes && process.mayFetchVolumes()) {
    session.readsVolumes = false;
    session.isHeld = true;
    process.fetchVolumes({ session: session.number });
    return undefined;
  }
  if (waitsForCounters(process, session)) return undefined;
  const environment = { ...environmentOf(process, session), ...overrides };
  const outcome = stepScript(session.script, environment);
  session.readsVolumes ||= environment.files.hasReadVolumes;
  killOrphans(process, session);
  reportNotRun(process, session, outcome.notRun);
  closeLeftSockets(process, session);
  process.saveFiles(outcome.end !== undefined);
  setUsage(process, session, outcome);
  if (environment.files.addedMemoryBytes !== 0) {
    const { memoryLimitBytes = Number.POSITIVE_INFINITY } = process.input.config.resources;
    process.updateMemory();
    if (process.usedMemoryBytes() > memoryLimitBytes) outcome.end = 'out-of-memory';
  }
  if (outcome.end === 'out-of-memory') {
    // With cgroup v2 the kernel kills all processes of the container.
    session.isHeld = true;
    process.exit(137, 'OOMKilled');
    return outcome;
  }
  let { wakesAtMs } = outcome;
  for (const { pid, query } of outcome.queries)
    if (sendQuery(process, session, pid, query)) wakesAtMs = process.monotonic();
  if (outcome.cpuMs > 0) {
    session.isHeld = true;
    process.compute(outcome.cpuMs, { session: session.number });
  } else if (Number.isFinite(wakesAtMs)) session.wake = process.setTimerAt(wakesAtMs, { session: session.number });
  return outcome;
}

function environmentOf(process: ShellHost, session: CommandSession): ShellEnvironment {
  const { input } = process;
  const program = programOf(input.config, input.workload);
  return {
    nowMs: process.monotonic(),
    dateMs: process.now(),
    files: process.fileSystem(),
    imageName: input.config.image,
    mayHaveInit:
      input.config.command === undefined && !originalRepository(input.config.image).startsWith('docker.io/library/'),
    isProbe: session.place === 'probe',
    ownServer: ownServerOf(process),
    hasOldVolumes:
      input.config.volumes !== undefined && process.now() > process.startedAt + freshMs && process.mayFetchVolumes(),
    memoryBytes: scriptRoomBytes(process, session),
    awaitsFile: (path) => process.awaitsFile(path),
    ip: input.ip,
    printToLog: session.place === 'command' ? undefined : (stream, text) => process.print(text, stream),
    sockets: () => socketsOf(process, session),
    replyOf: (argv) => findReply(program, argv),
    lacksProgram: (name) => lacksProgram(input, name, (path) => process.readFile(path) !== undefined),
    isLent: (name) => session.place === 'exec' && isLent(input, name),
    knowsVariables: isWhollyKnown(input),
    mayServe: (name, isPiped) => mayServe(process, session, name, isPiped),
    executables: executablesOf(process, session),
    ownProgram: unchangedProgramOf(program),
    hasUnknownFiles: session.exec !== undefined && process.plan.handlesTerm,
  };
}

function ownServerOf({ plan, input }: ShellHost): ShellEnvironment['ownServer'] {
  if (!plan.handlesTerm) return undefined;
  const isKnown = (plan.workload.ports ?? stockServerOf(input.config, plan.workload)) !== undefined;
  return { mayListen: (port) => !isKnown && !plan.ports.includes(port) };
}

/**
 * Returns whether a program in the middle of a script may be the image's own. A probe or a task that reads the output of
 * an unknown program cannot go on in a meaningful way, so it is assumed to succeed.
 */
function mayServe({ input }: ShellHost, { place }: CommandSession, name: string, isPiped: boolean): boolean {
  const { config, workload } = input;
  if (place !== 'command') return isPiped || place === 'probe';
  const isDescribed =
    (workload.program ?? workload.applies ?? workload.taskCpuMs ?? workload.exitAfterMs) !== undefined;
  if (isDescribed && !isWhollyKnown(input)) return true;
  return config.isInit || config.isTask ? isPiped : config.ports.length > 0 || hasOwnProgram(config, name);
}

function setUsage(
  process: ShellHost,
  session: CommandSession,
  { busyCores, memoryBytes }: Pick<CommandOutcome, 'busyCores' | 'memoryBytes'>,
): void {
  const before = { ...session };
  session.busyCores = busyCores;
  session.memoryBytes = memoryBytes;
  if (busyCores !== before.busyCores) process.updateLoad();
  if (memoryBytes !== before.memoryBytes) process.updateMemory();
}

/** Sends a query to the cluster. Returns true if its result was known at once. */
function sendQuery(process: ShellHost, session: CommandSession, pid: number, query: ClusterQuery): boolean {
  const { method, host, port, path, headerHost, dnsServer, request, timeoutMs = queryTimeoutMs } = query;
  const target: CallAddress = { method, host, port, path, timeoutMs, waitsForResolver: true };
  if (query.tls !== undefined) target.tls = query.tls;
  if (dnsServer !== undefined) target.dnsServer = dnsServer;
  if (query.connectTimeoutMs !== undefined) target.connectTimeoutMs = query.connectTimeoutMs;
  if (query.deadlineMs !== undefined) target.deadlineMs = query.deadlineMs;
  if (query.question !== undefined) target.question = query.question;
  if (headerHost !== undefined) target.request = { kind: 'request', method, path, host: headerHost, bytes: 128 };
  if (request !== undefined) {
    const { headers, body } = request;
    const first = { kind: 'request', method: request.method, path, host: headerHost ?? host } as const;
    target.request = { ...first, bytes: 128 + body.length, headers, content: body };
  }
  if (query.bytes !== undefined)
    target.request = { kind: 'request', method, path, host, bytes: query.bytes.length, ping: {}, content: query.bytes };
  const end = process.startCall(target, { session: session.number, pid });
  if (end !== undefined) answerQuery(session.script, pid, end.answer);
  return end !== undefined;
}

function cancelWake(process: ShellHost, session: CommandSession): void {
  if (session.wake !== undefined) process.clearTimer(session.wake);
  session.wake = undefined;
}

/** Cancels the CPU time that a session waits for. */
export function cancelWork(process: ShellHost, session: CommandSession): void {
  if (session.isHeld && process.cancelWork((note) => note.session === session.number)) session.isHeld = false;
}

/** Cancels the queries of a session's processes that have ended, or of all. */
export function cancelQueries(process: ShellHost, { number, script }: CommandSession, isAll = false): void {
  process.cancelCalls(({ session, pid = 0 }) => session === number && (isAll || !script.processes.has(pid)));
}

/** Kills all processes of a session. */
export function removeSession(process: ShellHost, session: CommandSession): void {
  cancelWake(process, session);
  cancelWork(process, session);
  cancelQueries(process, session, true);
  closeLeftSockets(process, session, true);
  killOrphans(process, session, true);
  setUsage(process, session, { busyCores: 0, memoryBytes: 0 });
  process.saveFiles(true);
  process.state.sessions.delete(session.number);
}

/** Removes a session whose first process has ended, unless it has left jobs in the background. */
export function removeIfDone(process: ShellHost, session: CommandSession): void {
  const { isOver, processes } = session.script;
  const isTooMany = session.number !== mainSessionNumber && process.state.sessions.size > sessionsMax;
  if (!isOver || (processes.size > 0 && !isTooMany)) return;
  if (processes.size > 0)
    reportNotRun(process, session, [
      { what: `the background jobs of more than ${sessionsMax} commands`, taken: 'fails' },
    ]);
  removeSession(process, session);
}
