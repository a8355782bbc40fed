/**
 * The users' add-ons of a cluster on several hosts: all hosts run the same versions of the same modules. A host may
 * also bring add-ons of its own, if they need nothing of the others.
 *
 * The document names the modules, but a host only loads those that its own options name.
 */

import { basename } from 'node:path';
import type { Addon } from '../../actors/addons/addon.ts';
import { addonsOfModule } from '../../cluster/addons/load-addons.ts';
import { listWords } from '../../protocol/text/lists.ts';
import { checkMachine, optionOf, readImagesOf } from '../../runtimes/linux/modules.ts';
import {
  type AddonModule,
  isNamedSource,
  languageOf,
  machineSource,
  nodePrefix,
} from '../../runtimes/modules/addon-module.ts';
import { withSettingsOf } from '../../runtimes/node/modules.ts';
import { HostsError } from '../nats/hosts-error.ts';
import type { ClusterDocument, HostEntry } from './cluster-document.ts';
import { replicasOf } from './role-claims.ts';

const howToChange = 'to change its version, stop all hosts, and start the first one with troupe up and the new file';

/** Checks that a host has the modules of its cluster. Returns those that it has besides. @throws HostsError */
export function checkAddons({ frame }: ClusterDocument, own: readonly AddonModule[]): AddonModule[] {
  const { name, addons = [] } = frame;
  const refuse = (what: string, fix: string) => new HostsError('differs', `cluster ${name}`, what, fix);
  const extra = own.filter(({ hash }) => !addons.some((one) => one.hash === hash));
  const missing = addons.filter(({ hash }) => !own.some((one) => one.hash === hash));
  if (missing.length === 0) return extra;
  const otherOf = (module: AddonModule) => extra.find((one) => nameOf(one) === nameOf(module));
  const uses = (modules: readonly AddonModule[]) =>
    `uses ${listWords(modules.map((one) => `the add-on ${nameOf(one)} with the hash ${one.hash}`))}`;
  const lacking = missing.filter((module) => otherOf(module) === undefined);
  if (lacking.length > 0) {
    const ways = lacking.map(howToGet);
    const copies = [...new Set(ways.map(({ copy }) => copy))].join('; ');
    const options = [...new Set(ways.map(({ given }) => `--addon ${given}`))].join(' ');
    throw refuse(`${uses(lacking)}, which this host lacks`, `${copies}, and add ${options}`);
  }
  const changed = missing[0] as AddonModule;
  const other = otherOf(changed) as AddonModule;
  const fix = `${howToGet(changed).copy}; ${howToChange}`;
  throw refuse(`${uses([changed])}, but ${other.file} has the hash ${other.hash}`, fix);
}

/**
 * Returns a host's modules with the files that the images of its cluster include, and with its real images.
 *
 * @throws InputError, also if this machine cannot run the real images of the cluster
 */
export function withIncludedFiles({ frame }: ClusterDocument, own: readonly AddonModule[]): AddonModule[] {
  const { addons = [] } = frame;
  for (const { linux } of addons) if (linux !== undefined) checkMachine(linux);
  return own.flatMap((module) =>
    module.isImageSource ? readImagesOf(module.file, addons).map(([, read]) => read) : withSettingsOf(addons, module),
  );
}

/** Checks the modules of `troupe up` as its join will. They may be other versions. @throws HostsError */
export function checkFoundersAddons(document: ClusterDocument, host: string, own: readonly AddonModule[]): void {
  if (!areOtherVersions(document, own)) checkOwnAddons(document, host, checkAddons(document, own), true);
}

/** Returns the options with which a host names its copies of the cluster's modules. */
export function addonOptionsOf({ frame }: ClusterDocument): string[] {
  return [...new Set(frame.addons?.map((module) => `--addon ${howToGet(module).given}`))];
}

/** Returns what a host has to copy to get a module, and how `--addon` names it then. */
function howToGet(module: AddonModule): { copy: string; given: string } {
  if (module.linux !== undefined) {
    const { source } = module.linux;
    const ofNamed = source === machineSource ? 'install the same packages' : 'get the same image with Docker or Podman';
    return {
      copy: isNamedSource(source) ? ofNamed : `copy ${source} from a running host`,
      given: optionOf(module.linux, false),
    };
  }
  if (module.go !== undefined)
    return { copy: 'copy the same source, or the .wasm file from troupe generate wasm', given: 'PATH' };
  if (module.node !== undefined)
    return { copy: 'copy its folder with the same packages', given: `${nodePrefix}${scriptOf(module)}` };
  return { copy: `copy ${module.sources.join(', ')} from a running host`, given: nameOf(module) };
}

/** Checks that a host can bring these modules to a running cluster. `troupe up` cannot. @throws HostsError */
export function checkOwnAddons(
  { frame, hosts }: ClusterDocument,
  host: string,
  modules: readonly AddonModule[],
  isFounder: boolean,
): void {
  const refuse = (what: string, fix: string) => new HostsError('differs', `cluster ${frame.name}`, what, fix);
  for (const module of modules) {
    const lacks = `was created without the add-on ${nameOf(module)}`;
    const reason = addonsOfModule(module)
      .map(whyNotAlone)
      .find((one) => one !== undefined);
    if (reason !== undefined)
      throw refuse(`${lacks}, which ${reason}`, 'omit it: only a new cluster can get such an add-on');
    if (isFounder) throw refuse(lacks, `give it a host of its own: troupe cluster join --addon ${nameOf(module)}`);
    const isOtherVersion = (one: AddonModule) =>
      one.hash !== module.hash && one.names.some((name) => module.names.includes(name));
    const rival = Object.keys(hosts).find((name) => name !== host && hosts[name]?.ownAddons?.some(isOtherVersion));
    if (rival !== undefined)
      throw refuse(
        `has another version of the add-on ${nameOf(module)} on host ${rival}`,
        `stop that host, and run troupe cluster hosts --release ${rival}`,
      );
  }
}

/** Returns what an add-on would change on the running hosts; undefined if nothing. */
function whyNotAlone({ actor, replaces, on, controllers, programs, schedulerPlugins }: Addon): string | undefined {
  if (replaces !== undefined) return `replaces ${replaces} on the running hosts`;
  if (on === 'nodes') return 'runs on the nodes of all hosts';
  if (controllers?.length) return 'adds to the running controller manager';
  if (schedulerPlugins !== undefined) return 'adds plugins to the running scheduler';
  if (programs?.length) return 'has programs for the containers of all hosts';
  return actor === undefined ? 'has no actor' : undefined;
}

/** Returns whether modules have the names of the cluster's, and at least one of them is another version. */
export function areOtherVersions({ frame: { addons = [] } }: ClusterDocument, own: readonly AddonModule[]): boolean {
  const namesOf = (modules: readonly AddonModule[]) => modules.map(nameOf).sort().join('/');
  return namesOf(addons) === namesOf(own) && own.some(({ hash }) => !addons.some((one) => one.hash === hash));
}

/** Gives a cluster the modules that this process has loaded. Its hosts lose the roles that these do not have. */
export function withAddons(document: ClusterDocument, addons: readonly AddonModule[]): ClusterDocument {
  const frame = { ...document.frame, addons };
  const counts = new Map(replicasOf(frame));
  const withValidRoles = (entry: HostEntry): HostEntry => {
    const roles = Object.entries(entry.roles).map(
      ([role, indexes = []]) => [role, indexes.filter((index) => index < (counts.get(role) ?? 0))] as const,
    );
    return { ...entry, roles: Object.fromEntries(roles.filter(([, indexes]) => indexes.length > 0)) };
  };
  return {
    ...document,
    frame,
    hosts: Object.fromEntries(Object.entries(document.hosts).map(([name, entry]) => [name, withValidRoles(entry)])),
  };
}

/** Returns the cluster's modules in the cluster's order, but at their paths on this machine, and then the host's own. */
export function localModulesOf(
  document: ClusterDocument,
  { ownAddons }: HostEntry,
  given: readonly AddonModule[],
): AddonModule[] | undefined {
  const loaded = withIncludedFiles(document, given);
  const shared = document.frame.addons?.flatMap((module) => {
    const own = loaded.find(({ hash }) => hash === module.hash);
    if (own === undefined || languageOf(own) === undefined) return own ?? [];
    // The cluster has chosen the name of an unchanged program.
    return { ...module, file: own.file, ...(own.node && { node: own.node }), ...(own.linux && { linux: own.linux }) };
  });
  return ownAddons === undefined ? shared : [...(shared ?? []), ...ownAddons];
}

/** Returns the path of a program's script in its package. Its name begins with that of the package, which may have a scope. */
function scriptOf({ names: [name = ''] }: AddonModule): string {
  return name.replace(/^(@[^/]*\/)?[^/]*\//, '').replace(/@\w+$/, '');
}

function nameOf({ file, go, linux, names }: AddonModule): string {
  if (linux !== undefined) return linux.image;
  // A package and its binary are the same program.
  if (go !== undefined) return basename(names[0] ?? '').replace(/@\w+$/, '');
  return basename(file.replaceAll('\\', '/'));
}
