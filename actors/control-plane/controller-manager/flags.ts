/** The settings of kube-controller-manager. They have the names of its flags. */

import { defineFlags, type FlagValues, list } from '../../../protocol/flags.ts';
import { connectionFlags } from '../../client-go/connection.ts';
import { leaderElectionFlags } from '../../client-go/leader-election/flags.ts';
import { behaviourFlags, rateFlags } from './controller/config.ts';
import { reconcilerFlags } from './reconcilers.ts';

/**
 * The flags of kube-controller-manager. The defaults are those of Kubernetes, except two that kubeadm and Flannel set.
 */
export const flags = defineFlags({
  controllers: list(['*'], 'Controllers to run: `*` enables all, `foo` enables foo, `-foo` disables foo.'),
  ...leaderElectionFlags('kube-controller-manager'),
  ...connectionFlags,
  ...rateFlags,
  ...reconcilerFlags,
  ...behaviourFlags,
});

/** The parsed settings of kube-controller-manager. */
export type ControllerManagerConfig = FlagValues<typeof flags>;
