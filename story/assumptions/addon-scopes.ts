/**
 * How users' add-ons change what a cluster acts on: they add what they declare, and take away the scopes of the
 * components that they replace.
 */

import { basename } from 'node:path';
import type { Addon, ResourceUse } from '../../actors/addons/addon.ts';
import { controllerManagerScope } from '../../actors/control-plane/controller-manager/scope.ts';
import { volumeScope } from '../../actors/control-plane/controller-manager/volume/scope.ts';
import { dnsScope } from '../../actors/control-plane/dns/scope.ts';
import { schedulerNameOf, schedulerScope } from '../../actors/control-plane/scheduler/scope.ts';
import { kubeProxyScope } from '../../actors/node/kube-proxy/scope.ts';
import { isKnownCommand } from '../../actors/programs/shell/known-programs.ts';
import { type UserAddon, userAddonsOf } from '../../cluster/addons/addon-parts.ts';
import { componentsOf } from '../../cluster/components.ts';
import type { Omission } from '../../protocol/assumptions.ts';
import { programGate, programListLabel } from '../../protocol/container-program.ts';
import { parseFlags } from '../../protocol/flags.ts';
import { findByAnyName, groupResource } from '../../protocol/kubernetes/resources.ts';
import {
  classes,
  type DeclareScope,
  type FieldScope,
  type KindScope,
  type ModelScope,
  only,
} from '../../protocol/model-scope.ts';
import type { Pod } from '../../protocol/objects.ts';
import type { AddonModule } from '../../runtimes/modules/addon-module.ts';
import type { Inventory, InventoryEntry } from './inventory.ts';
import { type ClusterScope, findUndeclared } from './undeclared.ts';

/** The scopes of the components that are not add-ons, and can be replaced. */
const scopesOfComponents: Partial<Record<string, readonly DeclareScope[]>> = {
  'kube-scheduler': [schedulerScope],
  'kube-controller-manager': [controllerManagerScope, volumeScope],
  'kube-proxy': [kubeProxyScope],
  dns: [dnsScope],
};

/** The settings of replaceable components that others read too. */
const sharedSettings = ['dns.cluster-domain', 'dns.in-pods'];

/** Returns what a cluster with users' add-ons acts on. `scopes` are those of its built-in models. */
export function scopeWithAddons(inventory: Inventory, scopes: readonly DeclareScope[]): ClusterScope {
  // A program describes an image, as a workload does.
  const own = userAddonsOf(inventory.addons).filter(({ addon }) => addon.programs === undefined);
  const replaced = own.flatMap(({ addon }) => addon.replaces ?? []);
  const gone = replaced.flatMap((component) => scopesOfComponents[component] ?? []);
  if (replaced.includes('kube-controller-manager')) {
    const { addons } = componentsOf(inventory.addons);
    gone.push(...addons.flatMap(({ controllers, scope }) => (controllers && scope) ?? []));
  }
  const declared = own.flatMap(({ addon }) => declaredModels(addon, inventory));
  const others = scopes.filter((one) => one !== schedulerScope && !gone.includes(one)).map((one) => one(inventory));
  const scheduler = schedulerScope(inventory);
  const isReplaced = replaced.includes('kube-scheduler');
  const builtInName = isReplaced ? 'default-scheduler' : schedulerNameOf(inventory);

  function modelsOf({ resource, object }: InventoryEntry): ModelScope[] {
    if (resource !== 'pods') return [...others, ...declared, ...(isReplaced ? [] : [scheduler])];
    const pod = object as Pod;
    const isOfBuiltIn = !isReplaced && (pod.spec.schedulerName ?? 'default-scheduler') === builtInName;
    return [...others, ...declared, isOfBuiltIn ? scheduler : otherScheduler(pod, builtInName)];
  }

  return {
    modelsOf,
    omissions: [
      ...own.map((one) => describeAddon(one, inventory)),
      ...inventory.addons.flatMap((module) => [...findLeftOutFiles(module), ...findSharedCommands(module, inventory)]),
      ...own.flatMap(({ addon }) => findUnusedSettings(addon, inventory)),
      ...findBlindAutoscaler(own, inventory),
      ...others
        .flatMap(({ omissions = [] }) => omissions)
        .filter((one) => !isOfServedIngress(one, inventory, declared)),
    ],
  };
}

/** Returns the omission of a Go program that was built without some of its files. */
export function findLeftOutFiles({ names: [subject = ''], leftOut }: AddonModule): Omission[] {
  const text = `${subject} is built for WebAssembly, without the files that need cgo, amd64 or more of Linux: ${leftOut}`;
  return leftOut === undefined ? [] : [{ name: 'programs', subject, text }];
}

/** Finds containers that run a Go program under different commands, which its real image may have as several programs. */
function findSharedCommands({ names: [subject = ''] }: AddonModule, { containers }: Inventory): Omission[] {
  const commands = containers.flatMap(({ program, container: { command = [] } }) =>
    program.go !== subject || isKnownCommand(command) ? [] : command.slice(0, 1).map((path) => basename(path)),
  );
  const names = [...new Set(commands)];
  const text = `the commands ${names.join(' and ')} are assumed to be the same program, ${subject}`;
  return names.length > 1 ? [{ name: 'programs', subject, text }] : [];
}

/** Returns what counts as simulated of a pod that kube-scheduler does not schedule: defaults, and what others act on. */
function otherScheduler({ spec }: Pod, schedulerName: string): ModelScope {
  const areOnlyForEviction = spec.tolerations?.every(({ effect }) => effect === 'NoExecute');
  const fields: FieldScope = {
    nodeName: true,
    preemptionPolicy: only('PreemptLowerPriority'),
    schedulerName: classes(schedulerName),
    schedulingGates: { name: classes(programGate) },
    ...(areOnlyForEviction && { tolerations: true }),
  };
  return { kinds: { pods: { fields: { spec: fields }, labels: [programListLabel] } } };
}

/** Returns what an add-on declares, as one model for each field. */
function declaredModels({ name, actsOn = {}, flags = {} }: Addon, { settings }: Inventory): ModelScope[] {
  const uses = typeof actsOn === 'function' ? actsOn(parseFlags(flags, settings[name])) : actsOn;
  return Object.entries(uses).flatMap(([written, use]) => {
    const kind = findByAnyName(written);
    const resource = kind === undefined ? written : groupResource(kind);
    return kindScopesOf(use).map((scope) => ({ kinds: { [resource]: scope } }));
  });
}

function kindScopesOf(use: ResourceUse): KindScope[] {
  if (use === true) return [{ fields: true }];
  const { fields = [], ...keys } = use;
  return [keys, ...fields.map((field) => ({ fields: fieldScopeOf(field) }))];
}

/** Reads `spec.nodeSelector`, or `spec.schedulerName=mine` for one value. */
function fieldScopeOf(text: string): FieldScope {
  const [path = '', ...value] = text.split('=');
  const leaf = value.length === 0 ? true : only(value.join('='));
  return path.split('.').reduceRight<FieldScope>((inner, field) => ({ [field]: inner }), leaf);
}

function describeAddon({ addon: { name, replaces }, file, hash }: UserAddon, { addons }: Inventory): Omission {
  const place = replaces === undefined ? '' : ` in place of ${replaces}`;
  const changes = componentsOf(addons)
    .changed.filter(({ addon }) => addon === name)
    .map(({ definition, changes }) => `, which changes the statechart of ${definition.kind} (${changes.join('; ')})`);
  return { name: 'addons', subject: name, text: `${name} (${file}, ${hash})${place}${changes.join('')}` };
}

function findUnusedSettings({ name, replaces, input }: Addon, { settings }: Inventory): Omission[] {
  if (replaces === undefined || replaces === name) return [];
  const unless = input === undefined ? '' : `, unless ${name} reads it`;
  return Object.keys(settings[replaces] ?? {})
    .map((flag) => `${replaces}.${flag}`)
    .filter((subject) => !sharedSettings.includes(subject))
    .map((subject) => ({
      name: 'settings',
      subject,
      text: `${replaces} does not run, so the setting ${subject} has no effect${unless}`,
    }));
}

/** The real autoscaler also has the default plugins compiled in, and knows no others. */
function findBlindAutoscaler(own: readonly UserAddon[], { hasNodeGroups }: Inventory): Omission[] {
  if (!hasNodeGroups || own.some(({ addon }) => addon.replaces === 'cluster-autoscaler')) return [];
  return own.flatMap(({ addon: { name, replaces, schedulerPlugins = {} } }): Omission[] => {
    const hasFilter = Object.values(schedulerPlugins).some(({ filter }) => filter !== undefined);
    if (!hasFilter && replaces !== 'kube-scheduler') return [];
    const text = `like the real one, the autoscaler plans with the default filters, not those of ${name}, so it may add or remove the wrong nodes`;
    return [{ name: 'autoscaler', subject: name, text }];
  });
}

/** Returns whether an omission says that nothing serves an Ingress whose class an add-on declares. */
function isOfServedIngress({ name, subject, owner = subject }: Omission, inventory: Inventory, declared: ModelScope[]) {
  if (!owner.startsWith('Ingress/')) return false;
  const entry = inventory.entries.find((one) => one.owner === owner) as InventoryEntry;
  const spec = { ingressClassName: name === 'classes' ? subject.slice(subject.indexOf('=') + 1) : '(none)' };
  const object = { ...entry.object, metadata: { name: '' }, spec };
  return findUndeclared([{ ...entry, object }], () => declared, new Set()).length === 0;
}
