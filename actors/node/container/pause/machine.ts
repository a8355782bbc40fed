/**
 * The pause container: it holds a pod's network namespace and volumes. It is the first to start and the last to end.
 *
 *   ──► starting ── the namespaces stand ──► holding ── signal.send ──► ending ── they are torn down ──► ended
 *           └────────────── signal.send ───────────────────────────────────────────────────────────────────►
 *
 *   holding ── pause.kill ──► killed ── signal.send ──► ending
 *
 * The runtime keeps the network namespace until it stops the sandbox. So in `killed` the process is dead, and this actor
 * still passes packets on.
 */

import { actions, delays, guards } from '../../../../protocol/declare-names.ts';
import type { WithNote } from '../../../../protocol/message.ts';
import type {
  PauseKill,
  PortRedirect,
  ProcessInspect,
  ProcessStart,
  SignalSend,
  VolumeDamage,
  VolumesListed,
  VolumesRead,
  VolumeWrite,
} from '../../../../protocol/messages/container.ts';
import type {
  ConnectionTrack,
  PacketForward,
  PortClose,
  PortListen,
  PortsList,
} from '../../../../protocol/messages/network.ts';
import type { DiskFailed, DiskSynced } from '../../../../protocol/messages/system.ts';
import { setup } from '../../../../protocol/setup.ts';

/** What a sandbox does as long as it has its namespaces. */
const ofSandbox = {
  'process.start': { guard: 'isForMe', actions: 'repeatStarted' },
  'packet.forward': { actions: 'routePacket' },
  'port.listen': { actions: 'listen' },
  'port.close': { actions: 'closePorts' },
  'connection.track': { actions: 'trackConnection' },
  'ports.list': { actions: 'listPorts' },
  'port.redirect': { actions: 'redirect' },
  'volumes.read': { actions: 'listVolumes' },
  'volumes.listed': { actions: 'addFolders' },
  'volume.write': { actions: 'writeVolume' },
  'disk.synced': { actions: 'confirmSync' },
  'disk.failed': { actions: 'confirmSync' },
  'signal.send': { guard: 'isForMe', target: 'ending', actions: 'acknowledge' },
} as const;

export const machine = setup({
  types: {
    events: {} as
      | ProcessStart
      | ProcessInspect
      | SignalSend
      | PauseKill
      | PacketForward
      | PortListen
      | PortClose
      | ConnectionTrack
      | PortsList
      | PortRedirect
      | VolumesRead
      | VolumeWrite
      | VolumeDamage
      | WithNote<DiskSynced | DiskFailed, VolumeWrite | undefined>
      | WithNote<VolumesListed, VolumesRead>,
  },
  actions: actions(
    'readVolumes',
    'storeStartRequest',
    'replyStarted',
    'repeatStarted',
    'replyInspected',
    'acknowledge',
    'reportKilled',
    'listen',
    'closePorts',
    'trackConnection',
    'listPorts',
    'redirect',
    'routePacket',
    'listVolumes',
    'addFolders',
    'writeVolume',
    'damageVolume',
    'confirmSync',
  ),
  guards: guards('isForMe'),
  delays: delays('setup', 'teardown'),
}).createMachine({
  id: 'pause',
  initial: 'starting',
  on: {
    'process.inspect': { actions: 'replyInspected' },
    'pause.kill': '.ended',
    'volume.damage': { actions: 'damageVolume' },
    'signal.send': { guard: 'isForMe', target: '.ended', actions: 'acknowledge' },
  },
  states: {
    starting: {
      entry: 'readVolumes',
      on: { 'process.start': { guard: 'isForMe', actions: 'storeStartRequest' } },
      after: { setup: 'holding' },
    },
    holding: { entry: 'replyStarted', on: { ...ofSandbox, 'pause.kill': 'killed' } },
    killed: { entry: 'reportKilled', on: { ...ofSandbox, 'pause.kill': {} } },
    ending: {
      on: {
        'packet.forward': { actions: 'routePacket' },
        'signal.send': { guard: 'isForMe', actions: 'acknowledge' },
      },
      after: { teardown: 'ended' },
    },
    ended: { type: 'final' },
  },
});
