/** The app container's actor definition: it passes each event to the function that handles it. */

import { defineActor } from '../../../../protocol/actor.ts';
import type { SigtermBehaviour } from '../../../../protocol/container-program.ts';
import type {
  ContainerInput,
  ProcessExit,
  ProcessInspect,
  ProcessInspected,
  ProcessStart,
  SignalDelivered,
  SignalSend,
  VolumeWritten,
} from '../../../../protocol/messages/container.ts';
import type { ContainerExec, CriRefused } from '../../../../protocol/messages/cri.ts';
import type { ContentRead } from '../../../../protocol/messages/egress.ts';
import type { PacketForward, PortRefused } from '../../../../protocol/messages/network.ts';
import type { AttachRun, ExecRun } from '../../../../protocol/messages/streaming.ts';
import type { StreamClosed } from '../../../../protocol/messages/system.ts';
import type { BuiltInProgram } from '../../../programs/built-in-program.ts';
import { programsWith } from '../../../programs/built-in-programs.ts';
import { readEndpoints } from '../../../programs/ingress/proxy.ts';
import * as cpu from './cpu.ts';
import * as work from './due-work.ts';
import { withEntrypoint } from './executables.ts';
import { armKill, fillVolumes, interleave, shrinkBuffers, splitReads } from './faults.ts';
import {
  type Kernel,
  makeProgramTable,
  type ProgramTable,
  passMessage,
  runningWith,
  tellAll,
  tellRunning,
} from './kernel.ts';
import { handleInKernel, handleToken } from './kernel-events.ts';
import * as log from './log.ts';
import { machine } from './machine.ts';
import { reportMemoryGrowth } from './memory.ts';
import * as calling from './outgoing-calls.ts';
import * as life from './process.ts';
import { continueAfterCalls } from './program-calls.ts';
import * as serving from './serve-requests.ts';
import { handleSocketPacket } from './sockets/socket-packets.ts';
import { socketReadings } from './sockets/socket-readings.ts';
import { handleAck, isForKernel } from './sockets/stream-packets.ts';
import { type AppContainerSelf, initialState } from './state.ts';
import { findSteadyAnswer } from './steady-probes.ts';
import { ContainerProcess } from './system-calls.ts';
import { awaitsToken, hasTokens, tokenPaths } from './tokens.ts';
import { reportFiles } from './written-files.ts';

/** The exit of a program that was stopped before it had finished its work. */
const unfinishedExit = { exitCode: 143, reason: 'Error', message: '' };
const stoppedExit = { exitCode: 0, reason: 'Completed', message: '' };

/** Returns the definition of app containers that can run these programs too. Each is a detached child of the runtime. */
export function containerWith(added: readonly BuiltInProgram[], load?: ProgramTable['load']) {
  const programs = makeProgramTable(programsWith(added), load);
  /** Returns an implementation that works with the kernel. */
  const inKernel =
    <Event, Result>(work: (kernel: Kernel, event: Event) => Result) =>
    (self: AppContainerSelf, event: Event) =>
      work(new ContainerProcess(self, programs), event);
  /** Returns an implementation for the packets that are not those of a socket. */
  const besideSockets =
    (work: (kernel: Kernel, event: PacketForward) => void) => (self: AppContainerSelf, event: PacketForward) => {
      if (!handleSocketPacket(self, event.body)) work(new ContainerProcess(self, programs), event);
    };
  return defineActor({
    kind: 'container',
    machine,
    initialState: (input: ContainerInput) => initialState(withEntrypoint(input)),
    isForKernel,
    fastForward: {
      answers: (self, ...rest) => findSteadyAnswer(new ContainerProcess(self as AppContainerSelf, programs), ...rest),
    },
    readings: { endpoints: ({ state }) => readEndpoints(state.programs), ...socketReadings },
    implementations: {
      actions: {
        storeStartRequest: ({ state }, event: ProcessStart) => {
          state.question = event;
        },
        requestVolumes: life.requestVolumes,
        requestTokens: (self) => {
          for (const path of tokenPaths(self)) awaitsToken(self, path);
        },
        storeToken: inKernel(handleToken),
        handleInKernel: inKernel(handleInKernel),
        startProcess: inKernel(life.startProcess),
        replyStarted: (self, event: ProcessStart) => life.replyStarted(self, event),
        replyInspected: inKernel(replyInspected),
        beginStartup: cpu.beginStartup,
        acknowledge: (self, event: SignalSend) => {
          const { containerId } = self.state.input;
          if (event.body.signal === 'SIGTERM') life.reportAssumedTerm(self);
          self.reply<SignalDelivered>(event, 'signal.delivered', { containerId });
        },
        deliverSignal: inKernel((kernel) => tellRunning(kernel, 'onSignal', 'SIGTERM')),
        readLog: log.readLog,
        refuseStream: (self, event: ExecRun | AttachRun | ContentRead) => self.endStream(event, 'not-running'),
        passMessage: inKernel(passMessage),
        removeReader: inKernel((kernel, event: StreamClosed) => {
          log.removeFollower(kernel.self, event);
          if (kernel.self.state.programs !== undefined) passMessage(kernel, event);
        }),
        logTermination: (self, { type }: { type: string }) => {
          if (self.state.plan?.executable === undefined)
            log.writeLogLine(self, `${type === 'signal.send' ? 'received SIGTERM, ' : ''}shutting down`);
        },
        openPorts: inKernel(life.openPorts),
        startPrograms: inKernel(life.startPrograms),
        closePorts: inKernel((kernel) => life.closePorts(kernel)),
        handlePacket: besideSockets((kernel, event: PacketForward) => {
          const { kind } = event.body.payload;
          if (kind === 'request') serving.handlePacket(kernel, event);
          else if (kind === 'open') serving.handleLookup(kernel, event.body);
          else handleReply(kernel, event);
        }),
        handleReply: besideSockets((kernel, event: PacketForward) => {
          const { payload, dst } = event.body;
          if (payload.kind !== 'request') handleReply(kernel, event);
          else if (kernel.self.state.listeners?.has(dst.port)) serving.handlePacket(kernel, event);
          else serving.refusePacket(kernel.self, event);
        }),
        handleAck,
        refusePacket: besideSockets(({ self }, event) => serving.refusePacket(self, event)),
        queuePacket: besideSockets((kernel, event: PacketForward) => {
          if (event.body.payload.kind === 'request') serving.queuePacket(kernel.self, event);
          else handleReply(kernel, event);
        }),
        handleLatePacket: besideSockets(handleLatePacket),
        runDue: inKernel(work.runDue),
        suspendWork: inKernel((kernel) => {
          serving.suspendWork(kernel);
          tellRunning(kernel, 'onHang');
        }),
        resumeWork: inKernel(serving.resumeWork),
        execHung: inKernel((kernel, question: ContainerExec) => tellAll(kernel, 'onExec', question, true)),
        confirmWrite: inKernel(work.handleWritten),
        refuseExec,
        armKill,
        fillVolumes,
        interleave,
        splitReads,
        shrinkBuffers,
        exitWhenDue: inKernel(life.exitWhenDue),
        recordExit: (self, { body }: ProcessExit) => {
          const { exitCode, reason = exitCode === 0 ? 'Completed' : 'Error', message = '' } = body;
          life.recordExit(self, { exitCode, reason, message });
        },
        recordKilled: (self, { body }: SignalSend) =>
          life.recordExit(self, { exitCode: 137, reason: body.reason ?? 'Error', message: '' }),
        recordTerminated: (self) => life.recordExit(self, unfinishedExit),
        recordStopped: (self) => life.recordExit(self, failsWhenStopped(self) ? unfinishedExit : stoppedExit),
        recordPortRefused: (self, { body }: PortRefused) => {
          life.recordExit(self, { exitCode: 1, reason: 'Error', message: body.message });
        },
        reportExit: inKernel(life.reportExit),
      },
      guards: {
        isMine,
        needsVolumes: (self, event: ProcessStart) => isMine(self, event) && life.needsVolumes(self),
        needsTokens: (self, event: ProcessStart) =>
          isMine(self, event) && life.hasLoadedProgram(self) && !hasTokens(self),
        hasTokens,
        hasTokensOnly: (self) => hasTokens(self) && !life.needsVolumes(self),
        isKill: (self, event: SignalSend) => isMine(self, event) && event.body.signal === 'SIGKILL',
        isFatalTerm: (self, event: SignalSend) => isTerm(self, event, 'exit'),
        isHandledTerm: inKernel((kernel, event: SignalSend) => isTerm(kernel.self, event) && !catchesTerm(kernel)),
        isCaughtTerm: inKernel((kernel, event: SignalSend) => isTerm(kernel.self, event) && catchesTerm(kernel)),
        isScriptTerm: (self, event: SignalSend) => isMine(self, event) && event.body.signal === 'SIGTERM',
        isAwaitedWrite: (_, { note }: VolumeWritten) => note !== undefined,
        isStartup: cpu.isStartup,
        isPlanned: ({ state }) => state.plan?.isWhole === true,
        isIdle: ({ state }) => state.active === 0,
        isPlannedPort: ({ state }, { body }: PortRefused) => !state.listeners?.has(body.port),
        isNothingDue: ({ state }) => state.due.length === 0,
        willExit: inKernel((kernel) => life.exitAt(kernel) < Number.POSITIVE_INFINITY),
      },
      delays: {
        shutdown: inKernel(life.shutdownMs),
        untilNextDue: (self) => Math.max(0, (self.state.due[0]?.at ?? 0) - self.monotonic()),
        untilFate: inKernel((kernel) => Math.max(0, life.exitAt(kernel) - kernel.self.monotonic())),
      },
    },
  });
}

/** An app container with only the built-in programs. */
export const container = containerWith([]);

/** Returns whether a message is for this container, and not for an earlier one with the same address. */
function isMine({ state }: AppContainerSelf, event: ProcessStart | SignalSend): boolean {
  return event.body.containerId === state.input.containerId;
}

/** Returns whether a signal is a SIGTERM that reaches a program with this behaviour. */
function isTerm(self: AppContainerSelf, event: SignalSend, behaviour: SigtermBehaviour = 'finish'): boolean {
  const { handlesTerm = false, term, workload } = self.state.plan ?? {};
  if ((workload?.onSigterm ?? 'finish') !== behaviour) return false;
  return isMine(self, event) && event.body.signal === 'SIGTERM' && handlesTerm && term !== 'ignored';
}

/** Returns whether SIGTERM cuts a task short. That is a failure, unless its description says that it handles the signal. */
function failsWhenStopped({ state: { plan } }: AppContainerSelf): boolean {
  if (plan === undefined || plan.workload.onSigterm === 'finish') return false;
  return Number.isFinite(plan.endsAfterMs) || plan.workload.taskCpuMs !== undefined;
}

function catchesTerm(kernel: Kernel): boolean {
  return runningWith(kernel, 'onSignal').length > 0;
}

function replyInspected(kernel: Kernel, event: ProcessInspect): void {
  const { self } = kernel;
  if (self.state.startedAt > 0) {
    reportMemoryGrowth(kernel);
    reportFiles(self);
  }
  self.reply<ProcessInspected>(event, 'process.inspected', life.statusOf(self));
}

/** Handles a packet from a server that a program has called. */
function handleReply(kernel: Kernel, { body }: PacketForward): void {
  continueAfterCalls(kernel, calling.handleReply(kernel.self, body));
}

/** Handles a packet while the process shuts down. */
function handleLatePacket(kernel: Kernel, event: PacketForward): void {
  const { payload, connection } = event.body;
  if (payload.kind === 'open') serving.handleLookup(kernel, event.body);
  else if (payload.kind !== 'request') handleReply(kernel, event);
  else if (connection !== undefined && kernel.self.state.plan?.workload.keepsConnections)
    serving.handlePacket(kernel, event);
  else serving.refusePacket(kernel.self, event);
}

/** Refuses a command because the container no longer runs. */
function refuseExec(self: AppContainerSelf, question: ContainerExec): void {
  self.reply<CriRefused>(question, 'cri.refused', {
    code: 'FailedPrecondition',
    message: `rpc error: code = Unknown desc = container is in CONTAINER_EXITED state: ${question.body.containerId}`,
  });
}
