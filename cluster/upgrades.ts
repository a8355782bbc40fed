/** The versions of running components, and their restart with another one. */

import type { Engine } from '../engine/engine.ts';
import { isHollow, isKubeletKind } from '../protocol/hollow-nodes.ts';
import { controlPlaneAddress, nodeAddress } from '../protocol/subjects.ts';
import type { ComponentVersions } from '../protocol/version-skew.ts';
import { newestVersion } from '../protocol/versions.ts';
import type { Cluster } from './cluster.ts';
import { controlPlaneMachine } from './cluster-part.ts';

/** Returns the version with which a component was started; undefined where nothing was ever started. */
export function versionAt(engine: Engine, address: string): string | undefined {
  const input = engine.inputOf(address) as { version?: string } | undefined;
  return input && (input.version ?? newestVersion);
}

/** Returns the versions of all components that the version skew policy is about. An add-on in the place of one has none. */
export function versionsOf(cluster: Cluster): ComponentVersions {
  const { engine, spec, nodes } = cluster;
  const at = (address: string) => versionAt(engine, address) ?? spec.version ?? newestVersion;
  const replicas = (component: 'apiserver' | 'controller-manager' | 'scheduler') =>
    Object.fromEntries(
      Array.from({ length: spec.controlPlane[component] }, (_, i) => [
        controlPlaneMachine(i),
        at(controlPlaneAddress(spec.name, component, i)),
      ]),
    );
  const agents = (agent: 'kubelet' | 'kube-proxy', machines = nodes) =>
    Object.fromEntries(machines.map(({ name }) => [name, at(nodeAddress(spec.name, name, agent))]));
  const versions = {
    'kube-apiserver': replicas('apiserver'),
    'kube-controller-manager': replicas('controller-manager'),
    'kube-scheduler': replicas('scheduler'),
    kubelet: agents('kubelet'),
    'kube-proxy': agents(
      'kube-proxy',
      nodes.filter((node) => !isHollow(node)),
    ),
  };
  const replaced = Object.keys(versions).filter((component) => cluster.replacementOf(component) !== undefined);
  return { ...versions, ...Object.fromEntries(replaced.map((component) => [component, {}])) };
}

/** Starts a component that was stopped with another version. Its disk stays, and so do the settings of the user. */
export function startWithVersion(cluster: Cluster, address: string, version: string): void {
  const { engine } = cluster;
  const { kind = '', machine = '' } = engine.inspectActor(address) ?? {};
  const config = cluster.configsOf(version)[isKubeletKind(kind) ? 'kubelet' : kind];
  engine.spawn(address, kind, { ...(engine.inputOf(address) as object), config, version }, { machine });
}
