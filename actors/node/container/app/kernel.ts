/** The container as the kernel of its process: how it hands events to the programs there. */

import type { BuiltInProcess, BuiltInProgram } from '../../../programs/built-in-program.ts';
import type { Purpose } from './purpose.ts';
import type { AppContainerSelf } from './state.ts';

/** The programs that the containers of a run can have. */
export interface ProgramTable {
  /** In the order in which they get an event. */
  readonly all: readonly BuiltInProgram[];
  readonly byName: ReadonlyMap<string, BuiltInProgram>;
  /** Returns those of `all` that have a handler. */
  readonly withHandler: (handler: keyof BuiltInProgram) => readonly BuiltInProgram[];
  /** The one that gets each request first. */
  readonly front: BuiltInProgram;
  /** Returns the program of an executable: a user's, or one that is loaded when it is first needed. */
  readonly load: (name: string) => BuiltInProgram | undefined;
}

/** A container during one step. */
export interface Kernel {
  readonly self: AppContainerSelf;
  readonly programs: ProgramTable;
  /** Returns the process as a program sees it. */
  processOf(program: BuiltInProgram): BuiltInProcess;
}

/** Returns the table of some programs. */
export function makeProgramTable(all: readonly BuiltInProgram[], loadOther?: ProgramTable['load']): ProgramTable {
  const front = all.find(({ onRequest }) => onRequest !== undefined) as BuiltInProgram;
  const byName = new Map(all.map((program) => [program.name, program]));
  const byHandler = new Map<keyof BuiltInProgram, readonly BuiltInProgram[]>();
  const findWith = (handler: keyof BuiltInProgram) => all.filter((program) => program[handler] !== undefined);
  return {
    all,
    byName,
    withHandler: (handler) => byHandler.getOrInsertComputed(handler, findWith),
    front,
    load: (name) => (byName.get(name)?.isLoaded ? byName.get(name) : loadOther?.(name)),
  };
}

const none: readonly BuiltInProgram[] = [];

/** Returns the programs that have a state in this process, and a certain handler. In most processes none has a state. */
export function runningWith(kernel: Kernel, handler: keyof BuiltInProgram): readonly BuiltInProgram[] {
  const states = kernel.self.state.programs;
  if (states === undefined) return none;
  const running = kernel.programs.withHandler(handler).filter(({ name }) => states[name] !== undefined);
  for (const name of kernel.self.state.executables?.keys() ?? []) {
    const program = ownerOf(kernel, { program: name });
    if (states[program.name] !== undefined && program[handler] !== undefined) running.push(program);
  }
  return running;
}

type HandlerName = {
  [Name in keyof BuiltInProgram]-?: NonNullable<BuiltInProgram[Name]> extends (...args: never) => unknown
    ? Name
    : never;
}[keyof BuiltInProgram];
type Handler<Name extends HandlerName> = NonNullable<BuiltInProgram[Name]>;
type Arguments<Name extends HandlerName> = Parameters<Handler<Name>> extends [unknown, ...infer Rest] ? Rest : never;

function callEach<Name extends HandlerName>(
  kernel: Kernel,
  programs: readonly BuiltInProgram[],
  name: Name,
  args: Arguments<Name>,
): ReturnType<Handler<Name>>[] {
  type Callable = (process: BuiltInProcess, ...rest: unknown[]) => ReturnType<Handler<Name>>;
  return programs.map((program) => (program[name] as Callable)(kernel.processOf(program), ...args));
}

/** Calls a handler of the programs that have a state, and returns their results. */
export function tellRunning<Name extends HandlerName>(kernel: Kernel, name: Name, ...args: Arguments<Name>) {
  return callEach(kernel, runningWith(kernel, name), name, args);
}

/** Calls a handler of all programs that have it. */
export function tellAll<Name extends HandlerName>(kernel: Kernel, name: Name, ...args: Arguments<Name>): void {
  callEach(kernel, kernel.programs.withHandler(name), name, args);
}

/** Hands a message to the programs that have a handler for its type. */
export function passMessage(kernel: Kernel, event: { readonly type: string }): void {
  for (const program of kernel.programs.all) program.on?.[event.type]?.(kernel.processOf(program), event as never);
}

/** Returns the program that waits for something. An executable that has ended has no handlers. */
export function ownerOf({ self, programs }: Kernel, purpose: Pick<Purpose, 'program'>): BuiltInProgram {
  const name = purpose.program;
  const running = self.state.executables?.get(name);
  if (running === undefined) return programs.byName.get(name) ?? { name };
  const program = programs.load(running.program);
  // Only the first process gets the container's signals.
  const { onSignal, ...others } = program ?? {};
  return { ...(running.parent === undefined ? program : others), name };
}

/** Continues the program that has waited for a timer, for CPU time or for its files. */
export function continueProgram(kernel: Kernel, name: 'onTimer' | 'onComputed' | 'onSynced', purpose: Purpose): void {
  const program = ownerOf(kernel, purpose);
  program[name]?.(kernel.processOf(program), purpose.note);
}
