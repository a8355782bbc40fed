/** The programs of a real image as a program of containers. */

import { type BuiltInProgram, defineBuiltIn } from '../../actors/programs/built-in-program.ts';
import { initialTable } from '../../kernel/processes/process-table.ts';
import { reportOmission } from '../../protocol/assumptions.ts';
import { initialApiClient } from '../api/api-client.ts';
import { kernelProgram } from '../process/kernel-program.ts';
import { relayDnsAnswer, relayedText } from '../process/network/relaying-host.ts';
import { initialState } from '../process/process-state.ts';
import { killedCode, type Runtime, step } from '../process/steps.ts';
import type { LinuxImage } from './images/linux-image.ts';
import { mainArgv } from './process/command-start.ts';
import * as commands from './process/commands.ts';
import { ThreadMeter } from './process/computing.ts';
import { findMovedMounts } from './process/linux-host.ts';
import { type LinuxProcess, type LinuxState, mainCommand } from './process/state.ts';
import { LinuxStep } from './process/step.ts';
import { stayOnCore } from './tracing/cores.ts';
import { silenceStops } from './tracing/first-process.ts';
import { RealProcessor } from './tracing/real-processor.ts';

/** Returns the program of the containers that have an image. `open` is called when one of them runs. */
export function linuxProgram(name: string, open: () => LinuxImage): BuiltInProgram {
  /** Gives a container its state and its first command, at its start or at an earlier command. */
  const prepare = (process: LinuxProcess) => {
    if ((process.state as LinuxState | undefined) !== undefined) return;
    const { stdin = false, tty = false } = process.input.config;
    process.state = initialLinuxState(process, open());
    process.actor.own(process.state.memory);
    process.takeOverLog();
    reportOmission(process.actor, { name: process.workload.node === undefined ? 'linux' : 'node', subject: name });
    silenceStops();
    const argv = mainArgv(process);
    commands.addCommand(process, open().resolveCommand?.(argv) ?? argv, stdin, tty);
  };
  const runtime: Runtime<LinuxState> = {
    sleepMsMin: 0.001,
    relayDnsAnswer,
    start(process) {
      prepare(process);
      process.state.hasStartedUp = true;
      step(runtime, process);
    },
    run(process, frames) {
      stayOnCore();
      new LinuxStep(process, open()).run(frames);
    },
  };
  const common = kernelProgram(name, runtime);
  /** Returns a handler that every container calls, for those in which this program runs. */
  const ifRunning =
    <Event>(handle: (process: LinuxProcess, event: Event) => void) =>
    (process: LinuxProcess, event: Event) => {
      if ((process.state as LinuxState | undefined)?.hasEnded !== false) return;
      handle(process, event);
      step(runtime, process);
    };
  /** The same for a handler that adds a command. */
  const ifOwn =
    <Event>(handle: (process: LinuxProcess, event: Event) => void) =>
    (process: LinuxProcess, event: Event) => {
      if (process.input.workload.program === name) prepare(process);
      ifRunning(handle)(process, event);
    };
  return defineBuiltIn({
    ...common,
    on: {
      ...common.on,
      'exec.run': ifOwn(commands.addExec),
      'input.typed': ifRunning(commands.addInput),
      'stream.broken'(process, event: { note: unknown }) {
        common.on?.['stream.broken']?.(process, event as never);
        ifRunning(commands.closeInput)(process, event);
      },
      'stream.closed': ifRunning(commands.removeViewer),
    },
    onData: (process, socket, text, note) =>
      common.onData?.(process, socket, relayedText(process.state, socket, text), note),
    onExec: ifOwn(commands.addProbe),
    onAttach(process, event) {
      commands.attach(process, event);
      return true;
    },
    onTimer(process, note) {
      if (note?.command === undefined) common.onTimer?.(process, note);
      else ifRunning(commands.timeOut)(process, note.command);
    },
    onExit(process) {
      if (process.state.table.sharedFiles.size > 0) new LinuxStep(process, open()).saveMappedFiles();
      common.onExit?.(process);
    },
    afterExit(process, exitCode) {
      for (const command of process.state.commands.values())
        commands.endCommand(process, command, command.number === mainCommand ? exitCode : killedCode);
      process.state.memory.release();
    },
    memoryBytes: ({ state }) => state.usedBytes,
  });
}

function initialLinuxState(process: LinuxProcess, { files }: LinuxImage): LinuxState {
  return {
    ...initialState(process),
    api: { ...initialApiClient(), lacksPings: true },
    relays: new Map(),
    relayCount: 0,
    table: initialTable(),
    memory: new RealProcessor(),
    computing: new ThreadMeter(),
    movedMounts: findMovedMounts(process.input.config, files),
    commands: new Map(),
    commandCount: 0,
    hasStartedUp: false,
    heldThread: undefined,
    usedBytes: 0,
    mayExceedLimit: false,
    measuredMs: 0,
    savedMs: 0,
    lastWords: '',
  };
}
