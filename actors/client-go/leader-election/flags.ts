/** The leader election flags of every component that can run several replicas. */

import { atLeast, bool, duration, type FlagValues, text } from '../../../protocol/flags.ts';

/** Makes the `--leader-elect` flags of a component. The Lease has the component's name. */
export function leaderElectionFlags(component: string) {
  return {
    'leader-elect': bool(true, 'Enables leader election, so that several replicas can run.'),
    'leader-elect-lease-duration': duration(
      '15s',
      'How long candidates wait after the last renewal before they take over.',
    ),
    'leader-elect-renew-deadline': atLeast(
      0,
      duration('10s', 'How long a leader tries to renew before it stops leading.'),
    ),
    'leader-elect-retry-period': atLeast(0, duration('2s', 'Time between attempts to acquire or renew the Lease.')),
    'leader-elect-resource-name': text(component, 'The name of the Lease.'),
    'leader-elect-resource-namespace': text('kube-system', 'The namespace of the Lease.'),
  };
}

/** The parsed leader election flags. */
export type LeaderElectionConfig = FlagValues<ReturnType<typeof leaderElectionFlags>>;
