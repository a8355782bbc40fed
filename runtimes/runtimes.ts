/** The ways to run an unchanged program. Each has a folder here, and is a field of a workload and of a module. */

import type { Addon } from '../actors/addons/addon.ts';
import type { RegistryImage } from '../protocol/container-program.ts';
import { goAddonOf, readGoModule, withOwnPath } from './go/modules.ts';
import { linuxAddonOf, readLinuxModule, withOwnSource } from './linux/modules.ts';
import type { AddonModule, Language } from './modules/addon-module.ts';
import { nodeAddonOf, readNodeModule, withOwnScript } from './node/modules.ts';

/** How the programs of a runtime are built and found. Each function throws an InputError. */
interface RuntimeLoader {
  /** Builds or unpacks the program that an image names. */
  read(path: string, image: RegistryImage): AddonModule;
  /** Returns the add-on with the program of a module. */
  addonOf(module: AddonModule): Addon;
  /** Returns a recorded module with its path on this machine. */
  locate(module: AddonModule): AddonModule;
}

export const runtimes: Readonly<Record<Language, RuntimeLoader>> = {
  go: { read: readGoModule, addonOf: goAddonOf, locate: withOwnPath },
  node: {
    read: (path, { workload }) => readNodeModule(path, workload),
    addonOf: nodeAddonOf,
    locate: withOwnScript,
  },
  linux: {
    read: (source, { image }) => readLinuxModule(source, image),
    addonOf: linuxAddonOf,
    locate: withOwnSource,
  },
};
