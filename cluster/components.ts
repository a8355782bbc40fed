/** The components of a cluster with its add-ons: their actor definitions, and their settings. */

import type { Addon } from '../actors/addons/addon.ts';
import { builtInAddons } from '../actors/addons/built-in.ts';
import { informer } from '../actors/client-go/informer/actor.ts';
import { leaderElection } from '../actors/client-go/leader-election/actor.ts';
import { apiserver } from '../actors/control-plane/apiserver/actor.ts';
import { flags as apiserverFlags } from '../actors/control-plane/apiserver/flags.ts';
import { defineControllerManager } from '../actors/control-plane/controller-manager/actor.ts';
import { defineController } from '../actors/control-plane/controller-manager/controller/actor.ts';
import { flags as controllerManagerFlags } from '../actors/control-plane/controller-manager/flags.ts';
import { reconcilers } from '../actors/control-plane/controller-manager/reconcilers.ts';
import { dns } from '../actors/control-plane/dns/actor.ts';
import { flags as dnsFlags } from '../actors/control-plane/dns/flags.ts';
import { etcd } from '../actors/control-plane/etcd/actor.ts';
import { flags as etcdFlags } from '../actors/control-plane/etcd/flags.ts';
import { scheduler } from '../actors/control-plane/scheduler/actor.ts';
import { flags as schedulerFlags } from '../actors/control-plane/scheduler/flags.ts';
import { containerWith } from '../actors/node/container/app/actor.ts';
import { pause } from '../actors/node/container/pause/actor.ts';
import { hollowNode } from '../actors/node/hollow/actor.ts';
import { kubeProxy } from '../actors/node/kube-proxy/actor.ts';
import { flags as kubeProxyFlags } from '../actors/node/kube-proxy/flags.ts';
import { kubelet } from '../actors/node/kubelet/actor.ts';
import { withoutGracePeriod } from '../actors/node/kubelet/eviction/thresholds.ts';
import { flags as kubeletFlags } from '../actors/node/kubelet/flags.ts';
import { network } from '../actors/node/network/actor.ts';
import { flags as networkFlags } from '../actors/node/network/flags.ts';
import { reflectedRoutes } from '../actors/node/network/route-reflectors.ts';
import { pod } from '../actors/node/pod/actor.ts';
import { containerWorker } from '../actors/node/pod/container-worker/actor.ts';
import { runtime } from '../actors/node/runtime/actor.ts';
import { flags as runtimeFlags } from '../actors/node/runtime/flags.ts';
import { registry } from '../actors/outside/registry/actor.ts';
import { flags as registryFlags } from '../actors/outside/registry/flags.ts';
import { traffic } from '../actors/outside/traffic/actor.ts';
import { user } from '../actors/outside/user/actor.ts';
import type { ActorDefinition } from '../protocol/actor.ts';
import { FlagError, type Flags, type FlagValues, parseFlags } from '../protocol/flags.ts';
import { closestWord } from '../protocol/spelling.ts';
import { defaultsOfVersion } from '../protocol/versions.ts';
import type { AddonModule } from '../runtimes/modules/addon-module.ts';
import { schedulerOf, userAddonsOf } from './addons/addon-parts.ts';
import { type ChangedActor, changedActorsOf } from './addons/changed-actors.ts';
import { loadImageProgram } from './addons/image-programs.ts';
import { addonsOfModules } from './addons/load-addons.ts';

/** The actors that no add-on brings or changes. */
const coreDefinitions: readonly ActorDefinition[] = [
  etcd,
  apiserver,
  dns,
  kubelet,
  hollowNode,
  pod,
  containerWorker,
  runtime,
  pause,
  network,
  reflectedRoutes,
  kubeProxy,
  informer,
  leaderElection,
  registry,
  traffic,
  user,
];

/** The flags of the components that are not add-ons, by the component's kind. */
const coreFlags = {
  etcd: etcdFlags,
  'kube-apiserver': apiserverFlags,
  'kube-controller-manager': controllerManagerFlags,
  'kube-scheduler': schedulerFlags,
  dns: dnsFlags,
  kubelet: kubeletFlags,
  'container-runtime': runtimeFlags,
  network: networkFlags,
  'kube-proxy': kubeProxyFlags,
  registry: registryFlags,
} as const satisfies Record<string, Flags>;

/** The settings of all components, with all defaults filled in. */
export type ComponentConfigs = {
  readonly [Component in keyof typeof coreFlags]: FlagValues<(typeof coreFlags)[Component]>;
} & Readonly<Record<string, object | undefined>>;

/** Settings as users write them: by component, with Kubernetes's own names of the flags. */
export type Settings = Readonly<Partial<Record<string, Readonly<Record<string, unknown>>>>>;

/** The components of a cluster. */
export interface Components {
  /** Troupe's own add-ons that no other replaces, then the user's. */
  readonly addons: readonly Addon[];
  /** The definitions of all actors of the cluster, and of those outside it. */
  readonly definitions: readonly ActorDefinition[];
  /** The definitions among them that are controllers of kube-controller-manager. */
  readonly controllers: readonly ActorDefinition[];
  /** The built-in actors that add-ons have changed. `definitions` has them in place of the originals. */
  readonly changed: readonly ChangedActor[];
  /** The flags of each component that has some, by its name. */
  readonly flags: typeof coreFlags & Readonly<Record<string, Flags>>;
}

/** By the hashes of the modules. An engine compiles each definition once, so runs with the same modules share them. */
const known = new Map<string, Components>();

/**
 * Returns the components of a cluster with these modules; by default with Troupe's own add-ons alone.
 *
 * @throws InputError if a module is gone or has changed
 */
export function componentsOf(modules: readonly AddonModule[] = []): Components {
  const key = modules.map(({ hash, names }) => `${hash} ${names}`).join();
  return known.getOrInsertComputed(key, () => {
    if (modules.length === 0) return componentsWith([], scheduler);
    const { addons, definitions, flags } = componentsOf();
    const components = [...Object.keys(flags), ...addons.map(({ name }) => name)];
    const own = addonsOfModules(modules, { components, kinds: definitions.map(({ kind }) => kind) });
    const all = componentsWith(own, schedulerOf(modules));
    const builtIn = all.definitions.filter(({ kind }) => definitions.some((one) => one.kind === kind));
    return withChanged(all, changedActorsOf(userAddonsOf(modules), builtIn));
  });
}

function componentsWith(own: readonly Addon[], ownScheduler: ActorDefinition): Components {
  const all = [...builtInAddons, ...own];
  const added = all.flatMap(({ controllers = [] }) => controllers);
  const allReconcilers = [...reconcilers, ...added];
  const controllers = allReconcilers.map((reconciler) => defineController(reconciler));
  const actors = all.flatMap(({ actor, children = [] }) => (actor === undefined ? children : [actor, ...children]));
  const container = containerWith(
    all.flatMap(({ programs = [] }) => programs),
    loadImageProgram,
  );
  return {
    addons: all.filter(({ name }) => !own.some(({ replaces }) => replaces === name)),
    definitions: [
      ...new Set([
        ...coreDefinitions,
        container,
        ownScheduler,
        defineControllerManager(allReconcilers),
        ...controllers,
        ...actors,
      ]),
    ],
    controllers,
    changed: [],
    flags: {
      ...coreFlags,
      'kube-controller-manager': Object.assign({}, controllerManagerFlags, ...added.map(({ flags }) => flags)),
      ...Object.fromEntries(all.flatMap(({ name, flags }) => (flags === undefined ? [] : [[name, flags]]))),
    },
  };
}

function withChanged(components: Components, changed: readonly ChangedActor[]): Components {
  const current = (original: ActorDefinition) =>
    changed.find(({ definition }) => definition.kind === original.kind)?.definition ?? original;
  const { definitions, controllers } = components;
  return { ...components, definitions: definitions.map(current), controllers: controllers.map(current), changed };
}

/** The definitions of all actors of a cluster without add-ons of users. */
export const actorDefinitions = componentsOf().definitions;

/** The flags of each component of a cluster without add-ons of users. */
export const componentFlags = componentsOf().flags;

/**
 * Parses the settings of all components. A flag that is not set has Kubernetes's default in their version, by default
 * the newest.
 *
 * @throws FlagError naming the component, the flag and a valid value, or the component with the closest name
 */
export function parseSettings(settings: Settings, version?: string, flags = componentFlags): ComponentConfigs {
  const names = Object.keys(flags);
  for (const name of Object.keys(settings)) {
    if (!names.includes(name)) {
      throw new FlagError(`there is no component "${name}"${suggestion(name, names)}; components: ${names.join(', ')}`);
    }
  }
  const configs = Object.fromEntries(
    Object.entries(flags).map(([name, own]) => [
      name,
      parseComponent(name, own, { ...defaultsOfVersion(version, name), ...settings[name] }),
    ]),
  ) as ComponentConfigs;
  const { kubelet, dns } = configs;
  // kubeadm gives both the same domain.
  if (kubelet['cluster-domain'] !== '') return configs;
  return { ...configs, kubelet: { ...kubelet, 'cluster-domain': dns['cluster-domain'] } };
}

function parseComponent(name: string, flags: Flags, settings: Readonly<Record<string, unknown>>): unknown {
  try {
    const values = parseFlags(flags, settings);
    const [signal] = withoutGracePeriod(values);
    if (signal === undefined) return values;
    throw new FlagError(
      `--eviction-soft sets ${signal} without a grace period: add --eviction-soft-grace-period=${signal}=1m30s`,
    );
  } catch (error) {
    if (error instanceof FlagError) throw new FlagError(`${name}: ${error.message}`);
    throw error;
  }
}

function suggestion(name: string, names: readonly string[]): string {
  const close = closestWord(name, names);
  return close === undefined ? '' : ` (did you mean "${close}"?)`;
}
