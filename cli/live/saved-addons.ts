/** The add-ons of a saved cluster at its next start: their files may have changed or gone, and options may name others. */

import { existsSync } from 'node:fs';
import { basename } from 'node:path';
import { componentsOf } from '../../cluster/components.ts';
import { ownField } from '../../protocol/copy-object.ts';
import { InputError } from '../../protocol/text/input-error.ts';
import { type AddonModule, nodePrefix } from '../../runtimes/modules/addon-module.ts';
import { isSameProgram } from '../../runtimes/node/modules.ts';
import type { StoryCluster } from '../../story/format/story.ts';
import { loadImages } from '../../story/story-images.ts';
import { type ClusterOptions, parseClusterOptions, programsOf, savedClusterName } from './cluster-options.ts';

/** A saved cluster with the add-ons of this start, and what differs from the last one. */
export interface WithPresentAddons {
  readonly cluster: StoryCluster;
  readonly differences: readonly string[];
}

/** Gives a saved cluster the add-ons that run now. Settings that these do not have are removed. @throws InputError */
export function withPresentAddons(saved: StoryCluster, options: ClusterOptions): WithPresentAddons {
  const { addons = [] } = saved;
  const present = loadModules(withAddons(saved, [], atPresentPaths(addons, options)), options);
  const cluster = withAddons(saved, present, present);
  const removed = Object.entries(saved.settings ?? {}).flatMap(([component, flags]) =>
    Object.entries(flags)
      .filter(([flag]) => cluster.settings?.[component]?.[flag] === undefined)
      .map(([flag, value]) => `no add-on has the saved setting ${component}.${flag}=${value}: it is removed`),
  );
  return { cluster, differences: [...describeChanges(addons, present), ...removed] };
}

/** Returns saved modules with the scripts that the options name for their Node.js programs. @throws InputError */
function atPresentPaths(saved: readonly AddonModule[], options: ClusterOptions): readonly AddonModule[] {
  // A file takes the place of the saved cluster.
  if (options.config !== undefined) return saved;
  const ofImages = loadImages(options.images ?? [], {}).addons ?? [];
  const given = [...programsOf(options, [...saved, ...ofImages]), ...ofImages];
  const modules = saved.map((module) => {
    const same = given.filter((one) => isSameProgram(module, one));
    return { ...module, file: (same.find(({ hash }) => hash === module.hash) ?? same[0] ?? module).file };
  });
  const gone = modules.filter(({ node, file }) => node !== undefined && !existsSync(file)).map(({ file }) => file);
  if (gone.length === 0) return modules;
  const fix = `name the new path of each with --addon ${nodePrefix}FILE`;
  throw new InputError([{ file: 'the saved cluster', what: `runs scripts that are gone: ${gone.join(', ')}`, fix }]);
}

/** Loads the modules of this start: those of the options, or else the saved ones. */
function loadModules(saved: StoryCluster, options: ClusterOptions): readonly AddonModule[] {
  try {
    return parseClusterOptions(options, saved).spec.addons ?? [];
  } catch (error) {
    const [gone] = error instanceof InputError ? error.mistakes : [];
    if (gone?.file !== savedClusterName || !gone.field?.startsWith('cluster.addons')) throw error;
    const fix = "name the add-on's new path with --addon FILE, or start without add-ons: --set 'cluster.addons=[]'";
    throw new InputError([{ file: 'the saved cluster', what: `has an add-on, but ${gone.what}`, fix }]);
  }
}

/** Returns a cluster that names `addons`, with only their programs, and the settings that the `loaded` modules allow. */
function withAddons(
  cluster: StoryCluster,
  loaded: readonly AddonModule[],
  addons: readonly AddonModule[],
): StoryCluster {
  if (cluster.addons === undefined) return cluster;
  const { flags } = componentsOf(loaded);
  const settings = Object.entries(cluster.settings ?? {}).flatMap(([component, values]) => {
    const known = ownField(flags, component);
    const kept = Object.entries(values).filter(([flag]) => Object.hasOwn(known ?? {}, flag));
    return known === undefined ? [] : [[component, Object.fromEntries(kept)] as const];
  });
  const isLoaded = (program?: string) => program === undefined || addons.some((one) => one.programs?.includes(program));
  const images = cluster.images?.filter(({ workload }) =>
    [workload?.program, ...Object.values(workload?.executables ?? {})].every(isLoaded),
  );
  return { ...cluster, addons, ...(images && { images }), settings: Object.fromEntries(settings) };
}

function describeChanges(before: readonly AddonModule[], now: readonly AddonModule[]): string[] {
  const notIn = (modules: readonly AddonModule[]) => (module: AddonModule) =>
    !modules.some(({ hash }) => hash === module.hash);
  const byName = (modules: readonly AddonModule[]) =>
    new Map(modules.map(({ file, hash, linux }) => [linux?.image ?? basename(file), hash]));
  const gone = byName(before.filter(notIn(now)));
  const added = byName(now.filter(notIn(before)));
  return [...new Set([...gone.keys(), ...added.keys()])].map((name) => {
    if (!added.has(name)) return `the add-on ${name} no longer runs; its objects stay`;
    if (!gone.has(name)) return `the add-on ${name} is new in this cluster`;
    return `the add-on ${name} has changed since the last start: its hash is ${added.get(name)}, not ${gone.get(name)}`;
  });
}
