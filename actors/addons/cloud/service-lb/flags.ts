/** The flags that the controllers of load balancers add to those of kube-controller-manager. */

import { integer } from '../../../../protocol/flags.ts';
import { balancerFlag } from './behaviour.ts';

export const flags = {
  'concurrent-service-syncs': integer(1, [1, 50], 'Services whose load balancers are synced at once.'),
  'load-balancers': balancerFlag,
};
