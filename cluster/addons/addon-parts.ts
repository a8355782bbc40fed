/** Collects what users' add-ons bring beside their actors. */

import { basename, dirname, join } from 'node:path';
import type { Addon } from '../../actors/addons/addon.ts';
import { scheduler } from '../../actors/control-plane/scheduler/actor.ts';
import { schedulerWith } from '../../actors/control-plane/scheduler/added-plugins.ts';
import type { ActorDefinition } from '../../protocol/actor.ts';
import { InputError } from '../../protocol/text/input-error.ts';
import type { AddonModule } from '../../runtimes/modules/addon-module.ts';
import { addonsOfModule } from './load-addons.ts';

/** An add-on of a user, with the module that it comes from. */
export interface UserAddon {
  readonly addon: Addon;
  /** The name of the module's file, which is the same on every machine. */
  readonly file: string;
  readonly hash: string;
  /** The paths of the module and of its imports. */
  readonly files: readonly string[];
}

/** Returns the add-ons of modules. */
export function userAddonsOf(modules: readonly AddonModule[] = []): UserAddon[] {
  return modules.flatMap((module) => {
    const { file, hash, sources } = module;
    const files = sources.map((source) => join(dirname(file), source));
    return addonsOfModule(module).map((addon) => ({ addon, file: basename(file), hash, files }));
  });
}

/** Returns kube-scheduler with the plugins of these modules. @throws InputError if they could not all run */
export function schedulerOf(modules: readonly AddonModule[]): ActorDefinition {
  const all = userAddonsOf(modules);
  const plugins = all.flatMap(({ addon, file }) =>
    Object.entries(addon.schedulerPlugins ?? {}).map(([name, plugin]) => ({ name, plugin, addon: addon.name, file })),
  );
  const replacement = all.find(({ addon }) => addon.replaces === 'kube-scheduler');
  for (const plugin of plugins) {
    const { name, file } = plugin;
    const refuse = (what: string, fix: string) =>
      new InputError([{ file, field: `schedulerPlugins.${name}`, what, fix }]);
    if (replacement !== undefined) {
      const what = `this plugin would never run, since ${replacement.addon.name} (${replacement.file}) replaces kube-scheduler`;
      throw refuse(what, 'remove the plugin, or "replaces"');
    }
    const first = plugins.find((other) => other.name === name);
    if (first !== plugin)
      throw refuse(`the add-on ${first?.addon} has a plugin of the same name`, 'rename one of them');
  }
  return plugins.length === 0 ? scheduler : schedulerWith(plugins);
}
