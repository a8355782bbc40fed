/** The settings of a container runtime, named as in containerd and dockerd where they exist there. */

import { atLeast, defineFlags, duration, number, text } from '../../../protocol/flags.ts';

/** The settings of a node's runtime. */
export const flags = defineFlags({
  'pod-sandbox-image': text(
    'registry.k8s.io/pause:3.10.2',
    'The image of pause containers; empty: it need not be pulled.',
  ),
  'max-concurrent-downloads': number(0, 'Images pulled at once; more wait; 0: no limit, as in containerd.'),
  'dial-timeout': duration('30s', 'How long a registry may leave a request unanswered.'),
  'image-pull-progress-timeout': duration('5m0s', 'How long a download may stand still before it is given up.'),
  'sandbox-setup': atLeast(0, duration('50ms', "From a pause container's birth until the pod's namespaces stand.")),
  'sandbox-teardown': atLeast(
    0,
    duration('100ms', "From a pause container's SIGTERM until the pod's network is torn down."),
  ),
  'memory-capacity': number(0, 'Bytes of memory of the node, to tell when it gets short; 0: not known.'),
  'image-disk-bytes': number(0, "Size of a disk of its own for images and containers; 0: they are on the node's disk."),
  'container-log-max-size': number(
    262_144,
    'Bytes of what a container says that are kept; the kubelet keeps 10Mi and more, but on a disk for each node.',
  ),
});
