/**
 * An app container or init container: a process that starts, works and ends. Its exit status is kept until it is reaped
 * by the runtime. It plays the kernel for the programs of `actors/programs`.
 *
 *   ──► created ── process.start ──► (projecting) ──► (mounting) ──► alive ── exits, is killed, runs out of memory ──► exited
 *
 *   While it is alive, in parallel:
 *     program:  (scripted) ──► starting ──► running (serving ◄──► hung) ── SIGTERM ──► stopping ──► exited
 *     work:     idle ◄──► waiting (until the next task is due)
 *     fate:     open ◄──► numbered (it will end by itself, or run out of memory)
 *
 * The events that change no state while it is alive are in `kernel-events.ts`.
 */

import { actions, delays, guards } from '../../../../protocol/declare-names.ts';
import type { WithNote } from '../../../../protocol/message.ts';
import type * as container from '../../../../protocol/messages/container.ts';
import type { PacketAck, PacketForward } from '../../../../protocol/messages/network.ts';
import type { LogRead } from '../../../../protocol/messages/streaming.ts';
import type { StreamClosed } from '../../../../protocol/messages/system.ts';
import { setup } from '../../../../protocol/setup.ts';
import { type KernelEvent, kernelTransitions } from './kernel-events.ts';

/** Events that a container raises to itself. Traces have these names, and those of states and delays. */
type InternalEvent =
  // A task is due before all others.
  | { type: 'work.hastened' }
  | { type: 'work.finished' }
  // Its memory, or the rate at which that grows, has changed.
  | { type: 'memory.reckoned' }
  | { type: 'plan.made' }
  | { type: 'shutdown.begun' };

export const machine = setup({
  types: {
    events: {} as
      | container.ProcessStart
      | container.ProcessInspect
      | container.SignalSend
      | container.ProcessExit
      | container.ContainerHang
      | container.ContainerResume
      | container.KillArm
      | container.VolumesFill
      | container.GoroutinesInterleave
      | container.ReadsSplit
      | container.BuffersShrink
      | WithNote<container.VolumeWritten, number | undefined>
      | PacketForward
      | PacketAck
      | LogRead
      | StreamClosed
      | KernelEvent
      | InternalEvent,
  },
  actions: actions(
    'storeStartRequest',
    'requestVolumes',
    'requestTokens',
    'storeToken',
    'startProcess',
    'handleInKernel',
    'replyStarted',
    'replyInspected',
    'beginStartup',
    'acknowledge',
    'openPorts',
    'startPrograms',
    'deliverSignal',
    'closePorts',
    'handlePacket',
    'handleAck',
    'handleReply',
    'refusePacket',
    'handleLatePacket',
    'passMessage',
    'runDue',
    'queuePacket',
    'suspendWork',
    'resumeWork',
    'execHung',
    'confirmWrite',
    'refuseExec',
    'exitWhenDue',
    'recordExit',
    'recordKilled',
    'recordTerminated',
    'recordStopped',
    'recordPortRefused',
    'reportExit',
    'readLog',
    'refuseStream',
    'removeReader',
    'logTermination',
    'armKill',
    'fillVolumes',
    'interleave',
    'splitReads',
    'shrinkBuffers',
  ),
  guards: guards(
    'isMine',
    'isStartup',
    'isPlanned',
    'needsVolumes',
    'needsTokens',
    'hasTokens',
    'hasTokensOnly',
    'isKill',
    'isFatalTerm',
    'isHandledTerm',
    'isCaughtTerm',
    'isScriptTerm',
    'isAwaitedWrite',
    'isNothingDue',
    'isIdle',
    'isPlannedPort',
    'willExit',
  ),
  delays: delays('shutdown', 'untilNextDue', 'untilFate'),
}).createMachine({
  id: 'container',
  initial: 'created',
  on: {
    'process.inspect': { actions: 'replyInspected' },
    'signal.send': { guard: 'isMine', actions: 'acknowledge' },
    'log.read': { actions: 'readLog' },
    'exec.run': { actions: 'refuseStream' },
    'attach.run': { actions: 'refuseStream' },
    'content.read': { actions: 'refuseStream' },
    'stream.closed': { actions: 'removeReader' },
    'packet.ack': { actions: 'handleAck' },
    'kill.arm': { actions: 'armKill' },
    'volumes.fill': { actions: 'fillVolumes' },
    'goroutines.interleave': { actions: 'interleave' },
    'reads.split': { actions: 'splitReads' },
    'buffers.shrink': { actions: 'shrinkBuffers' },
  },
  states: {
    created: {
      on: {
        'process.start': [
          { guard: 'needsTokens', target: 'projecting', actions: 'storeStartRequest' },
          { guard: 'needsVolumes', target: 'mounting', actions: 'storeStartRequest' },
          { guard: 'isMine', target: 'alive', actions: 'storeStartRequest' },
        ],
        'signal.send': { guard: 'isMine', target: 'exited', actions: ['acknowledge', 'recordKilled'] },
      },
    },
    // A user's program reads files without waiting, so its tokens are fetched first.
    projecting: {
      entry: 'requestTokens',
      always: [
        { guard: 'hasTokensOnly', target: 'alive' },
        { guard: 'hasTokens', target: 'mounting' },
      ],
      on: {
        'token.projected': { target: 'projecting', reenter: true, actions: 'storeToken' },
        'request.expired': { target: 'projecting', reenter: true, actions: 'storeToken' },
        'process.start': { guard: 'isMine', actions: 'storeStartRequest' },
        'signal.send': { guard: 'isMine', target: 'exited', actions: ['acknowledge', 'recordKilled'] },
      },
    },
    mounting: {
      entry: 'requestVolumes',
      on: {
        'volumes.listed': 'alive',
        'request.expired': 'alive',
        'process.start': { guard: 'isMine', actions: 'storeStartRequest' },
        'signal.send': { guard: 'isMine', target: 'exited', actions: ['acknowledge', 'recordKilled'] },
      },
    },
    alive: {
      type: 'parallel',
      entry: 'startProcess',
      on: {
        'process.start': { guard: 'isMine', actions: 'replyStarted' },
        'signal.send': [
          { guard: 'isKill', target: 'exited', actions: ['acknowledge', 'recordKilled'] },
          { guard: 'isFatalTerm', target: 'exited', actions: ['acknowledge', 'recordTerminated'] },
          { guard: 'isMine', actions: 'acknowledge' },
        ],
        'process.exit': { target: 'exited', actions: 'recordExit' },
        'volume.written': { guard: 'isAwaitedWrite', actions: 'confirmWrite' },
        ...kernelTransitions,
      },
      states: {
        program: {
          initial: 'scripted',
          states: {
            // Its command runs, until it ends or becomes the image's program.
            scripted: {
              always: { guard: 'isPlanned', target: 'starting' },
              on: {
                'packet.forward': { actions: 'handleReply' },
                'signal.send': { guard: 'isScriptTerm', actions: ['acknowledge', 'passMessage'] },
                'plan.made': { target: 'scripted', reenter: true },
              },
            },
            starting: {
              entry: 'beginStartup',
              on: {
                'work.done': { guard: 'isStartup', target: 'running', actions: 'handleInKernel' },
                'packet.forward': { actions: 'handleReply' },
                'signal.send': { guard: 'isHandledTerm', target: 'stopping', actions: 'acknowledge' },
              },
            },
            running: {
              entry: ['openPorts', 'startPrograms'],
              initial: 'serving',
              on: {
                'port.refused': { guard: 'isPlannedPort', target: '#container.exited', actions: 'recordPortRefused' },
                // A program with a handler for the signal decides itself when it shuts down.
                'signal.send': { guard: 'isCaughtTerm', actions: ['acknowledge', 'deliverSignal'] },
                'shutdown.begun': 'stopping',
              },
              states: {
                serving: {
                  on: {
                    'packet.forward': { actions: 'handlePacket' },
                    'container.hang': 'hung',
                    'signal.send': {
                      guard: 'isHandledTerm',
                      target: '#container.alive.program.stopping',
                      actions: 'acknowledge',
                    },
                  },
                },
                hung: {
                  entry: 'suspendWork',
                  on: {
                    'packet.forward': { actions: 'queuePacket' },
                    'container.exec': { actions: 'execHung' },
                    'container.resume': { target: 'serving', actions: 'resumeWork' },
                  },
                },
              },
            },
            stopping: {
              entry: ['logTermination', 'closePorts'],
              on: { 'packet.forward': { actions: 'handleLatePacket' } },
              initial: 'closing',
              states: {
                closing: { after: { shutdown: 'finishing' } },
                // It finishes what is under way. After the grace period, SIGKILL ends that too.
                finishing: {
                  always: { guard: 'isIdle', target: '#container.exited', actions: 'recordStopped' },
                  on: { 'work.finished': { target: 'finishing', reenter: true } },
                },
              },
            },
          },
        },
        work: {
          initial: 'idle',
          states: {
            idle: { on: { 'work.hastened': 'waiting' } },
            waiting: {
              always: { guard: 'isNothingDue', target: 'idle' },
              on: { 'work.hastened': { target: 'waiting', reenter: true } },
              after: { untilNextDue: { target: 'waiting', reenter: true, actions: 'runDue' } },
            },
          },
        },
        // Whether the time of its exit is known (`numbered`) or not (`open`).
        fate: {
          initial: 'open',
          states: {
            open: {
              always: { guard: 'willExit', target: 'numbered' },
              on: { 'memory.reckoned': 'open', 'plan.made': { target: 'open', reenter: true } },
            },
            numbered: {
              on: { 'memory.reckoned': 'open' },
              after: { untilFate: { target: 'open', actions: 'exitWhenDue' } },
            },
          },
        },
      },
    },
    exited: {
      entry: 'reportExit',
      on: { 'packet.forward': { actions: 'refusePacket' }, 'container.exec': { actions: 'refuseExec' } },
    },
  },
});
