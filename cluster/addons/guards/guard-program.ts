/** Runs a user's program in a container: one handler at a time, and with a crash of the container for each mistake. */

import { dirname, sep } from 'node:path';
import type { BuiltInProcess, BuiltInProgram } from '../../../actors/programs/built-in-program.ts';
import type { Handlers, Process, Program, Socket } from '../../../actors/programs/program.ts';
import { AddonError } from '../../../protocol/addon-error.ts';
import { findCertificateError } from '../../../runtimes/clients/server-certificate.ts';
import { checkedProcess, logLines, type ProcessAccount, type WrappedNote } from './checked-process.ts';
import { Escape } from './escapes.ts';
import { programFixOf } from './impure-names.ts';
import { assertPlain, ownCopy } from './plain-values.ts';
import { type AddonFiles, blame, runUserCode } from './user-code.ts';

type HandlerName = Exclude<keyof Handlers<unknown, unknown>, 'memoryBytes'>;

/** The state of a user's program, with what the guard knows about it. */
interface GuardedState extends ProcessAccount {
  /** The handlers that are still to be called, with their arguments. They wait for each other, and while it hangs. */
  readonly pending: [HandlerName, ...unknown[]][];
  isInHandler: boolean;
  isHung: boolean;
  hasSignal: boolean;
  memoryBytes: number;
  callsUntilCheck: number;
}

type GuardedProcess = BuiltInProcess<GuardedState, WrappedNote>;

/** A state is checked again after a call for each of so many parts, so that the checks cost no more than the calls. */
const partsPerCall = 200;

/** Returns a user's program as one that containers can run, under the name by which images know it. */
export function guardProgram(name: string, program: Program, files: AddonFiles): BuiltInProgram {
  const guard = new ProgramGuard(program, files);
  const guarded: BuiltInProgram<GuardedState, WrappedNote> = {
    name,
    isLoaded: true,
    runsIn: ({ workload }) => workload.program === name,
    onStart: (process) => guard.start(process),
    onResponse: (process, { status, headers, body, error }, { note }) =>
      guard.call(process, 'onResponse', { status, headers: { ...headers }, body, error }, note),
    onConnection: (process, socket, wrapped) => guard.call(process, 'onConnection', socket, wrapped?.note),
    onData: (process, socket, text, wrapped) => guard.call(process, 'onData', socket, text, wrapped?.note),
    onClose: (process, socket, error, wrapped) => guard.call(process, 'onClose', socket, error, wrapped?.note),
    // The API server's objects are shared with all its other clients.
    onApiReply: (process, reply, { note }) => guard.call(process, 'onApiReply', ownCopy(reply), note),
    onTimer: (process, { note, timer }) => guard.call(process, 'onTimer', note, timer),
    onComputed: (process, { note }) => guard.call(process, 'onComputed', note),
    onSynced: (process, { note }) => guard.call(process, 'onSynced', note),
    onHang({ state }) {
      state.isHung = true;
    },
    onResume(process) {
      process.state.isHung = false;
      guard.callPending(process);
    },
    memoryBytes: ({ state }) => state.memoryBytes,
  };
  if (program.onRequest !== undefined)
    guarded.onRequest = (process, served) => {
      const { packet, exchange, since, ...request } = served;
      const { tls } = packet.payload.kind === 'request' ? packet.payload : {};
      const message = tls && findCertificateError(process.state.certificates?.get(request.port) ?? '', tls);
      if (message !== undefined) return process.sendResponse(served, 0, { kind: 'reset', reason: 'refused', message });
      process.hold(served);
      guard.call(process, 'onRequest', { ...request, headers: { ...request.headers } });
    };
  // The runtime sends a signal again if its acknowledgement is lost.
  if (program.onSignal !== undefined)
    guarded.onSignal = (process, signal) => {
      if (process.state.hasSignal) return;
      process.state.hasSignal = true;
      guard.call(process, 'onSignal', signal);
    };
  return guarded as unknown as BuiltInProgram;
}

class ProgramGuard {
  readonly #program: Program;
  readonly #files: AddonFiles;

  constructor(program: Program, files: AddonFiles) {
    this.#program = program;
    this.#files = files;
  }

  start(process: GuardedProcess): void {
    process.state = {
      own: undefined,
      timerCount: 0,
      timers: new Set(),
      hasExited: false,
      pending: [],
      isInHandler: false,
      isHung: false,
      hasSignal: false,
      memoryBytes: 0,
      callsUntilCheck: 0,
    };
    this.#run(process, () => {
      const first = this.#program.initialState();
      assertPlain(first, 'state');
      // It may be a constant of the module, which the next process must get unchanged.
      process.state.own = structuredClone(first);
    });
    this.call(process, 'onStart');
  }

  call(process: GuardedProcess, handler: HandlerName, ...args: unknown[]): void {
    process.state.pending.push([handler, ...args]);
    this.callPending(process);
  }

  callPending(process: GuardedProcess): void {
    const { state } = process;
    while (!state.isInHandler && !state.isHung && !state.hasExited) {
      const [name, ...args] = state.pending.shift() ?? [];
      if (name === undefined) return;
      state.isInHandler = true;
      this.#run(process, () => this.#callHandler(process, name, args));
      state.isInHandler = false;
      process.saveFiles();
      process.updateMemory();
      state.hasExited ||= process.enforceMemoryLimit();
    }
  }

  #callHandler(process: GuardedProcess, name: HandlerName, args: unknown[]): void {
    const { state } = process;
    const program = this.#program;
    if (name === 'onTimer' && !state.timers.delete(args.pop() as number)) return;
    const view = checkedProcess(process, program);
    if (name === 'onClose' && program.onClose === undefined) view.close(args[0] as Socket);
    (program[name] as ((view: Process, ...rest: unknown[]) => void) | undefined)?.(view, ...args);
    if (--state.callsUntilCheck <= 0) state.callsUntilCheck = assertPlain(state.own, 'state') / partsPerCall;
    const bytes = program.memoryBytes === undefined ? 0 : program.memoryBytes(view);
    if (!Number.isFinite(bytes) || bytes < 0)
      throw new Error(`memoryBytes must return a number of bytes, not ${bytes}`);
    state.memoryBytes = bytes;
  }

  #run(process: GuardedProcess, run: () => void): void {
    try {
      runUserCode(this.#files, run);
    } catch (error) {
      const { cause, what, place, stack } = error as AddonError;
      // The real program would not crash here, so the run cannot go on.
      if (cause instanceof Escape) throw Object.assign(new AddonError(what, programFixOf(cause), place), { stack });
      this.#crash(process, error);
    }
  }

  /** The log is a part of the run, so it has no path that differs from machine to machine. */
  #crash(process: GuardedProcess, thrown: unknown): void {
    const blamed = blame(this.#files, thrown);
    const { what, stack = '' } = blamed;
    const fix = programFixOf(blamed);
    const folder = `${dirname(this.#files[0] ?? '')}${sep}`;
    const frames = stack.split('\n').filter((line) => /^\s+at /.test(line) && line.includes(folder));
    // The loader keeps the lines of a file, but not its columns.
    const trace = frames.map((frame) => frame.replace(folder, '').replace(/:\d+(\)?)$/, '$1'));
    const advice = fix === '' ? [] : [`fix: ${fix}`];
    logLines(process, [what, ...trace, ...advice].join('\n'), 'stderr');
    process.actor.report({
      type: 'program.panicked',
      pod: process.input.pod,
      text: `exception: ${what.split('\n')[0]}`,
      stack: trace.map((frame) => frame.replace(/^\s+at /, '')),
      ageMs: process.actor.now() - process.startedAt,
      isFromModule: true,
    });
    // A program that has already exited keeps its exit code.
    if (!process.state.hasExited) process.exit(1);
    process.state.hasExited = true;
    // What it has left may not be plain data.
    process.state.own = undefined;
  }
}
