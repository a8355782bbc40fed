/** Stands for `load-addons.ts` and all that needs users' add-ons in browsers, which load no modules of users. */

import { InputError } from '../../../protocol/text/input-error.ts';
import type { AddonModule } from './addon-module.ts';

function refuse(file: string, subject: string): never {
  throw new InputError([{ file, what: `${subject} cannot run in a browser`, fix: 'run the story with "troupe run"' }]);
}

export function readAddonModule(file: string): never {
  return refuse(file, 'an add-on');
}

export function loadGoImage(path: string): never {
  return refuse(path, 'a Go program');
}

export function addonsOfModules([module]: readonly AddonModule[]): never {
  return readAddonModule(module?.file ?? '');
}

/** Images run a plain server in place of their programs. */
export function loadImageProgram(): undefined {}

// Only a cluster with add-ons calls these.
export {
  addonsOfModules as schedulerOf,
  addonsOfModules as scopeWithAddons,
  addonsOfModules as addonClaimsOf,
  readAddonModule as findAddonModule,
  readAddonModule as readProgramModule,
};
