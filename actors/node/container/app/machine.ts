/**
 * An app container or init container: a process that starts, works and ends. Its exit status is kept until it is reaped
 * by the runtime. It plays the kernel: what runs in it are the programs of `actors/programs`.
 *   ──► created ── process.start ──► (projecting) ──► (mounting) ──► alive ── exits, is killed, runs out of memory ──► exited
 *
 *   While it is alive, in parallel:
 *     program:  (scripted) ──► starting ──► running (serving ◄──► hung) ── SIGTERM ──► stopping ──► exited
 *     work:     idle ◄──► waiting (until the next task is due)
 *     fate:     open ◄──► numbered (it will end by itself, or run out of memory)
 */

import { actions, delays, guards } from '../../../../protocol/declare-names.ts';
import type { WithNote } from '../../../../protocol/message.ts';
import type { RequestRefused, RequestSucceeded } from '../../../../protocol/messages/api.ts';
import type * as container from '../../../../protocol/messages/container.ts';
import type { ContainerExec, ContainerUpdate } from '../../../../protocol/messages/cri.ts';
import type {
  ContentRead,
  ContentReceived,
  ServerFailed,
  ServerResponded,
} from '../../../../protocol/messages/egress.ts';
import type { InformerChanged, InformerSynced } from '../../../../protocol/messages/informer.ts';
import type {
  ConnectionRelease,
  ConnectionsEnded,
  NameRefused,
  NameResolved,
  PacketForward,
  PortRefused,
  PortsListed,
} from '../../../../protocol/messages/network.ts';
import type { AttachRun, ExecRun, InputOpen, InputTyped, LogRead } from '../../../../protocol/messages/streaming.ts';
import type {
  ProcessorMeasured,
  RequestExpired,
  SendFailed,
  StreamBroken,
  StreamClosed,
  WorkDone,
} from '../../../../protocol/messages/system.ts';
import type { TokenProjected } from '../../../../protocol/messages/tokens.ts';
import type { RequestAbandon } from '../../../../protocol/messages/traffic.ts';
import { setup } from '../../../../protocol/setup.ts';
import type { PoolHastened } from '../../../network/http/pool-state.ts';
import type { ApiClientMessage, MessageNote } from '../../../programs/built-in-program.ts';
import type { ApiNote, CountersNote, LookupNote, TokenNote, VolumesNote, WorkPurpose } from './state.ts';

/** Events that a container raises to itself. */
type InternalEvent =
  | { type: 'work.hastened' }
  | { type: 'work.finished' }
  | { type: 'memory.reckoned' }
  | { type: 'plan.made' }
  | { type: 'shutdown.begun' };

/** The messages that go to the programs of the process as they are. */
const passed = [
  ...(['server.responded', 'server.failed', 'ports.listed', 'content.read', 'content.received'] as const),
  ...(['exec.run', 'input.typed', 'stream.broken', 'request.routed', 'watch.opened', 'object.changed'] as const),
  ...(['object.connected', 'container.found', 'container.unfound', 'log.written', 'output.written'] as const),
  ...(['command.ended', 'input.open'] as const),
];
const onPassed = Object.fromEntries(passed.map((type) => [type, { actions: 'passMessage' }])) as Record<
  (typeof passed)[number],
  { actions: 'passMessage' }
>;

export const machine = setup({
  types: {
    events: {} as
      | container.ProcessStart
      | container.ProcessInspect
      | container.SignalSend
      | container.UsageDescribe
      | WithNote<container.VolumesListed, VolumesNote | undefined>
      | WithNote<container.NodeMeasured | container.CgroupsListed, CountersNote>
      | container.VolumeWrite
      | WithNote<container.VolumeWritten, number | undefined>
      | container.ContainerHang
      | container.ContainerResume
      | container.ProcessExit
      | container.MemoryLeak
      | container.DiskFilled
      | container.VolumeMeasured
      | container.ProbeFail
      | container.ProbeRecover
      | ContainerExec
      | ContainerUpdate
      | PacketForward
      | ConnectionsEnded
      | ConnectionRelease
      | PoolHastened
      | SendFailed
      | PortRefused
      | WithNote<NameResolved | NameRefused, LookupNote>
      | WithNote<
          RequestExpired,
          LookupNote | VolumesNote | CountersNote | TokenNote | ApiNote | MessageNote | undefined
        >
      | WithNote<ProcessorMeasured, container.UsageDescribe | RequestAbandon>
      | RequestAbandon
      | WithNote<WorkDone, WorkPurpose | undefined>
      | WithNote<RequestSucceeded | RequestRefused, ApiNote | MessageNote>
      | WithNote<
          ServerResponded | ServerFailed | InputTyped | ContentReceived | StreamBroken | PortsListed,
          MessageNote
        >
      | WithNote<TokenProjected, TokenNote | MessageNote>
      | WithNote<ApiClientMessage, MessageNote>
      | InputOpen
      | LogRead
      | ExecRun
      | AttachRun
      | ContentRead
      | InformerChanged
      | InformerSynced
      | StreamClosed
      | InternalEvent,
  },
  actions: actions(
    'storeStartRequest',
    'requestVolumes',
    'requestTokens',
    'storeToken',
    'startProcess',
    'replyStarted',
    'replyInspected',
    'measureUsage',
    'storeCounters',
    'storeCgroups',
    'replyUsage',
    'explainWait',
    'beginStartup',
    'handleWorkDone',
    'acknowledge',
    'openPorts',
    'startPrograms',
    'deliverSignal',
    'handleApiReply',
    'updateObjects',
    'handleSynced',
    'closePorts',
    'handlePacket',
    'handleReply',
    'refusePacket',
    'handleLatePacket',
    'handleEndedConnections',
    'handleRelease',
    'schedulePool',
    'handleLostPacket',
    'handleDnsReply',
    'handleTimeout',
    'passMessage',
    'runDue',
    'queuePacket',
    'suspendWork',
    'resumeWork',
    'exec',
    'execHung',
    'handleVolumes',
    'confirmWrite',
    'changeMountedFile',
    'refuseExec',
    'updateResources',
    'leak',
    'handleFullDisk',
    'handleDiskSize',
    'failProbes',
    'recoverProbes',
    'exitWhenDue',
    'recordExit',
    'recordKilled',
    'recordStopped',
    'recordPortRefused',
    'handleTakenPort',
    'reportExit',
    'readLog',
    'attach',
    'refuseStream',
    'removeReader',
    'logTermination',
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
    'isHandledTerm',
    'isCaughtTerm',
    'isScriptTerm',
    'isAwaitedWrite',
    'isNothingDue',
    'isIdle',
    'isPlannedPort',
    'isNumbered',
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
          { guard: 'isMine', actions: 'acknowledge' },
        ],
        'process.exit': { target: 'exited', actions: 'recordExit' },
        'container.exec': { actions: 'exec' },
        'container.update': { actions: 'updateResources' },
        'token.projected': { actions: 'storeToken' },
        'volumes.listed': { actions: 'handleVolumes' },
        'volume.written': { guard: 'isAwaitedWrite', actions: 'confirmWrite' },
        'volume.write': { actions: 'changeMountedFile' },
        'cgroups.listed': { actions: 'storeCgroups' },
        'node.measured': { actions: 'storeCounters' },
        'usage.describe': { actions: 'measureUsage' },
        'processor.measured': { actions: 'replyUsage' },
        'request.abandon': { actions: 'explainWait' },
        'work.done': { actions: 'handleWorkDone' },
        'memory.leak': { actions: 'leak' },
        'disk.filled': { actions: 'handleFullDisk' },
        'volume.measured': { actions: 'handleDiskSize' },
        'probe.fail': { actions: 'failProbes' },
        'probe.recover': { actions: 'recoverProbes' },
        'connections.ended': { actions: 'handleEndedConnections' },
        'connection.release': { actions: 'handleRelease' },
        'port.refused': { actions: 'handleTakenPort' },
        'pool.hastened': { actions: 'schedulePool' },
        'send.failed': { actions: 'handleLostPacket' },
        'name.resolved': { actions: 'handleDnsReply' },
        'name.refused': { actions: 'handleDnsReply' },
        'request.expired': { actions: 'handleTimeout' },
        'request.succeeded': { actions: 'handleApiReply' },
        'request.refused': { actions: 'handleApiReply' },
        'informer.changed': { actions: 'updateObjects' },
        'informer.synced': { actions: 'handleSynced' },
        'attach.run': { actions: 'attach' },
        ...onPassed,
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
                'work.done': { guard: 'isStartup', target: 'running', actions: 'handleWorkDone' },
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
        fate: {
          initial: 'open',
          states: {
            open: {
              always: { guard: 'isNumbered', target: 'numbered' },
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
