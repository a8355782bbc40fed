/** The request for the controllers that start on demand, and so run only in clusters that need them. */

import type { Message } from '../../../../protocol/message.ts';

/** What on-demand controllers are for. */
export type OnDemandPurpose = 'disks' | 'load balancers' | 'pods behind load balancers' | 'devices';

/** A controller asks its manager to start the on-demand controllers for a purpose; without one, those for disks. */
export type ControllersNeeded = Message<'controllers.needed', OnDemandPurpose | undefined>;
