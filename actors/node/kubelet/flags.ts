/** The kubelet's settings, named after its flags, or after KubeletConfiguration's fields where there is no flag. */

import {
  bool,
  defineFlags,
  duration,
  type Flag,
  type FlagValues,
  integer,
  list,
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
  usage: "the contents of the node's /etc/resolv.conf; pods inherit its search path",
  read: (given) =>
    typeof given === 'string' && /^\s*(search|nameserver|domain|options|#)/.test(given) ? given : undefined,
  form: 'the text of the file and not its path, such as "search corp.example"',
};

/** The kubelet's settings. */
export const flags = defineFlags({
  'node-status-update-frequency': period('10s', 'how often the node status is computed'),
  'node-status-report-frequency': duration('5m', 'how often the node status is posted if it has not changed'),
  'node-lease-duration-seconds': number(40, 'duration of the node lease; it is renewed after a quarter of that'),
  'send-all-renewals': bool(
    false,
    'whether each hollow node sends all its heartbeats itself; not a flag of Kubernetes',
  ),
  'hollow-events': bool(false, 'whether hollow nodes record Events about their pods; not a flag of Kubernetes'),
  'register-node': bool(true, 'whether the kubelet registers its node with the API server'),
  'serialize-image-pulls': bool(true, 'whether images are pulled one at a time'),
  'max-parallel-image-pulls': number(0, 'maximum parallel image pulls if pulls are not serialized; 0 for no limit'),
  'registry-qps': number(5, 'image pulls that may start per second; more fail; 0 for no limit'),
  'registry-burst': number(10, 'burst limit for image pulls'),
  'image-gc-high-threshold': number(85, 'disk usage in percent at which image garbage collection starts'),
  'image-gc-low-threshold': number(80, 'disk usage in percent at which image garbage collection stops'),
  'minimum-image-ttl-duration': duration('2m', 'minimum age of an image before it is garbage collected'),
  'container-log-max-size': text('10Mi', "the size at which a container's log is rotated"),
  'container-log-max-files': number(5, 'maximum number of log files per container'),
  'max-container-restart-period': duration('5m', 'maximum restart backoff of a crashing container'),
  'cluster-domain': text('', 'the domain in the search path of pods; by default that of the DNS servers'),
  'resolv-conf': resolvConf,
  'system-reserved': map({}, 'resources reserved for the system, in addition to those that the machine declares'),
  'kube-reserved': map({}, 'resources reserved for Kubernetes, in addition to those that the machine declares'),
  'pod-max-pids': integer(-1, [-1, 2 ** 22], 'maximum number of processes and threads per pod; -1 for no limit'),
  'allowed-unsafe-sysctls': list([], 'unsafe sysctls that pods may set, such as net.core.somaxconn or kernel.msg*'),
  'eviction-hard': bySignal(
    {
      'memory.available': '100Mi',
      'nodefs.available': '10%',
      'nodefs.inodesFree': '5%',
      'imagefs.available': '15%',
      'imagefs.inodesFree': '5%',
    },
    'thresholds below which pods are evicted immediately',
    isThreshold,
    'memory.available<100Mi or nodefs.available<10%',
  ),
  'eviction-soft': bySignal(
    {},
    'thresholds below which pods are evicted after a grace period',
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
    'maximum termination grace period for soft evictions, in seconds',
  ),
  'eviction-minimum-reclaim': bySignal(
    {},
    'how much must be reclaimed beyond a threshold before evictions stop',
    isMinReclaim,
    'memory.available=500Mi',
  ),
  'eviction-pressure-transition-period': duration(
    '5m',
    'how long a pressure condition remains after the pressure is gone',
  ),
  'shutdown-grace-period': duration('0s', 'how long a shutdown of the node waits for its pods; 0 for not at all'),
  'shutdown-grace-period-critical-pods': duration('0s', 'the last part of that time, which is for critical pods'),
  'old-behaviours': oldBehavioursOf('kubelet'),
});

/** The values of the kubelet's settings. */
export type KubeletConfig = FlagValues<typeof flags>;
