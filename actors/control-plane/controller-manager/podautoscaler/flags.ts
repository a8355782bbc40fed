/** The flags of the horizontal pod autoscaler. */

import { duration, number } from '../../../../protocol/flags.ts';

export const flags = {
  'concurrent-horizontal-pod-autoscaler-syncs': number(5, 'HorizontalPodAutoscalers synced at once.'),
  'horizontal-pod-autoscaler-sync-period': duration('15s', 'How often each autoscaler checks its metrics.'),
  'horizontal-pod-autoscaler-tolerance': number(
    0.1,
    'How far a metric may deviate from its target without causing scaling.',
  ),
  'horizontal-pod-autoscaler-downscale-stabilization': duration(
    '5m0s',
    'How far back an autoscaler looks for a higher recommendation before it scales down.',
  ),
  'horizontal-pod-autoscaler-cpu-initialization-period': duration(
    '5m0s',
    'Period after a pod starts in which CPU samples from before it was ready are ignored.',
  ),
  'horizontal-pod-autoscaler-initial-readiness-delay': duration(
    '30s',
    'Period after a pod starts in which readiness changes count as initial readiness.',
  ),
};
