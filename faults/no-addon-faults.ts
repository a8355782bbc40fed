/** Stands for `addon-faults.ts` in browsers, which load no add-ons of users. */

import { FaultError } from './fault-error.ts';

export function readAddonFault(): never {
  throw new FaultError('fault.fault', 'an add-on cannot run in a browser', 'use "troupe run" or "troupe up"');
}

export const beginAddonFault = readAddonFault;
