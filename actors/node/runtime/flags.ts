/** The settings of a container runtime, named as in containerd and dockerd where they exist there. */

import { atLeast, defineFlags, duration, number, text } from '../../../protocol/flags.ts';

/** The settings of a node's runtime. */
export const flags = defineFlags({
  'pod-sandbox-image': text(
    'registry.k8s.io/pause:3.10.2',
    'The image of pause containers; if empty, nothing is pulled.',
  ),
  'max-concurrent-downloads': number(0, 'Maximum number of concurrent image pulls; 0 for no limit, as in containerd.'),
  'dial-timeout': duration('30s', 'How long a registry may leave a request unanswered.'),
  'image-pull-progress-timeout': duration('5m0s', 'How long a pull may stall before it is cancelled.'),
  'sandbox-setup': atLeast(
    0,
    duration('50ms', "Time from the start of a pause container until the pod's namespaces are ready."),
  ),
  'sandbox-teardown': atLeast(
    0,
    duration('100ms', "Time from a pause container's SIGTERM until the pod's network is torn down."),
  ),
  'memory-capacity': number(0, "The node's memory in bytes, used to detect memory pressure; 0 if unknown."),
  'image-disk-bytes': number(0, "Size of a dedicated disk for images and containers; 0 to use the node's disk."),
  'container-log-max-size': number(
    262_144,
    "Bytes of each container's log that are kept in memory; a real kubelet keeps 10Mi or more on disk.",
  ),
});
