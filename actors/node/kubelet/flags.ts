/** The kubelet's settings, named after its flags, or after KubeletConfiguration's fields where there is no flag. */

import {
  bool,
  defineFlags,
  duration,
  type Flag,
  type FlagValues,
  integer,
  map,
  number,
  parseDuration,
  period,
  text,
} from '../../../protocol/flags.ts';
import type { EvictionSignal } from '../../../protocol/messages/cri.ts';
import { oldBehavioursOf } from '../../../protocol/old-behaviours.ts';
import { isMinReclaim, isThreshold } from './eviction/thresholds.ts';

const signalNames: ReadonlySet<string> = new Set<EvictionSignal>([
  'memory.available',
  'allocatableMemory.available',
  'nodefs.available',
  'nodefs.inodesFree',
  'imagefs.available',
  'imagefs.inodesFree',
  'containerfs.available',
  'containerfs.inodesFree',
  'pid.available',
]);

/** Makes a setting with a value for each eviction signal. */
function bySignal(
  fallback: Readonly<Record<string, string>>,
  usage: string,
  isValid: (text: string) => boolean,
  example: string,
): Flag<Readonly<Record<string, string>>> {
  const { read } = map(fallback, usage);
  const readValid = (setting: unknown) => {
    const value = read(setting);
    const isGood = Object.entries(value ?? {}).every(([signal, text]) => signalNames.has(signal) && isValid(text));
    return isGood ? value : undefined;
  };
  return { fallback, usage, read: readValid, form: `eviction signals such as ${example}` };
}

/** A resolv.conf. The kubelet's own flag has its path, and here there is no such file. */
const resolvConf: Flag<string> = {
  fallback: 'nameserver 172.18.0.1\n',
  usage: "the text of the node's /etc/resolv.conf, whose search path its pods get too",
  read: (given) =>
    typeof given === 'string' && /^\s*(search|nameserver|domain|options|#)/.test(given) ? given : undefined,
  form: 'the text of the file and not its path, such as "search corp.example"',
};

/** The kubelet's settings. */
export const flags = defineFlags({
  'node-status-update-frequency': period('10s', 'how often the node status is computed'),
  'node-status-report-frequency': duration('5m', 'how often the node status is posted when nothing of it changed'),
  'node-lease-duration-seconds': number(40, 'how long the node lease counts; it is renewed four times as often'),
  'register-node': bool(true, 'whether the kubelet registers its node with the API server'),
  'serialize-image-pulls': bool(true, 'whether images are pulled one at a time'),
  'max-parallel-image-pulls': number(0, 'images pulled at once where pulls are not serialized; 0 is no limit'),
  'registry-qps': number(5, 'image pulls that may begin in a second; others fail; 0 is no limit'),
  'registry-burst': number(10, 'image pulls that may begin at once'),
  'image-gc-high-threshold': number(85, 'how full the disk is, in percent, when unused images are deleted'),
  'image-gc-low-threshold': number(80, 'how full the disk is, in percent, when no more images are deleted'),
  'minimum-image-ttl-duration': duration('2m', 'the age below which no image is deleted'),
  'container-log-max-size': text('10Mi', "the size at which a container's log is rotated"),
  'container-log-max-files': number(5, 'how many files of a log are kept'),
  'max-container-restart-period': duration('5m', 'the longest back-off of a crashing container'),
  'cluster-domain': text('', 'the domain in the search path of pods; by default that of the DNS servers'),
  'resolv-conf': resolvConf,
  'system-reserved': map({}, 'resources set aside for the system, on top of what the machine itself declares'),
  'kube-reserved': map({}, 'resources set aside for Kubernetes, on top of what the machine itself declares'),
  'pod-max-pids': integer(-1, [-1, 2 ** 22], 'the most processes and threads of a pod; -1 is no limit'),
  'eviction-hard': bySignal(
    {
      'memory.available': '100Mi',
      'nodefs.available': '10%',
      'nodefs.inodesFree': '5%',
      'imagefs.available': '15%',
      'imagefs.inodesFree': '5%',
    },
    'what must be left on the node; below it pods are evicted at once',
    isThreshold,
    'memory.available<100Mi or nodefs.available<10%',
  ),
  'eviction-soft': bySignal(
    {},
    'what must be left on the node; below it pods are evicted after a grace period',
    isThreshold,
    'memory.available<1Gi',
  ),
  'eviction-soft-grace-period': bySignal(
    {},
    'how long each threshold of --eviction-soft must be crossed',
    (text) => (parseDuration(text) ?? -1) >= 0,
    'memory.available=1m30s',
  ),
  'eviction-max-pod-grace-period': integer(
    0,
    [0, 2 ** 31 - 1],
    'the most seconds that a pod gets to end when it is evicted for --eviction-soft',
  ),
  'eviction-minimum-reclaim': bySignal(
    {},
    'what must be left on top of a threshold until the evictions end',
    isMinReclaim,
    'memory.available=500Mi',
  ),
  'eviction-pressure-transition-period': duration('5m', 'how long the node stays under pressure after it was relieved'),
  'old-behaviours': oldBehavioursOf('kubelet'),
});

/** The values of the kubelet's settings. */
export type KubeletConfig = FlagValues<typeof flags>;
