/** The settings of a controller: the flags that all controllers share, and its own. */

import { type Flags, type FlagValues, number } from '../../../../protocol/flags.ts';
import { oldBehavioursOf } from '../../../../protocol/old-behaviours.ts';

/** The flags for the client of each controller. */
export const rateFlags = {
  'kube-api-qps': number(20, 'Sustained rate limit of each controller for API requests, per second.'),
  'kube-api-burst': number(30, 'Burst limit of each controller for API requests.'),
};

/** The flag that brings back bugs of earlier versions of Kubernetes. */
export const behaviourFlags = { 'old-behaviours': oldBehavioursOf('kube-controller-manager') };

/** The settings that a controller with the flags `Own` may read. */
export type ControllerConfig<Own extends Flags = Record<never, never>> = FlagValues<
  typeof rateFlags & typeof behaviourFlags
> &
  FlagValues<Own>;

/**
 * Returns the settings of a controller with its own flags. It has those of all controllers, but the type of its state
 * names only the shared ones.
 */
export function configOf<Own extends Flags>(
  input: { readonly config: ControllerConfig },
  _flags: Own,
): ControllerConfig<Own> {
  return input.config as ControllerConfig<Own>;
}
