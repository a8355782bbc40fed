/** Stands for `addon-faults.ts` in browsers, which load no add-ons of users. */

import type * as Original from './addon-faults.ts';
import { FaultError } from './fault-error.ts';

function refuse(): never {
  throw new FaultError('fault.fault', 'an add-on cannot run in a browser', 'use "troupe run" or "troupe up"');
}

export const readAddonFault = refuse satisfies typeof Original.readAddonFault;
export const beginAddonFault = refuse satisfies typeof Original.beginAddonFault;
