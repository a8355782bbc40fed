/** The warnings about the containers of a pod: amounts of bytes, variables and ports. */

import type * as core from '../../../../api-types/core-v1.ts';
import type { PodSpec } from '../../../../objects.ts';
import { fractionWarnings } from '../../../validation/warnings.ts';

/** Returns the warnings about each container by itself. */
export function containerWarnings(spec: PodSpec, path: string): string[] {
  return containersOf(spec, path).flatMap(({ container: { resources, env = [] }, here }) => [
    ...['memory', 'ephemeral-storage'].flatMap((name) => [
      ...fractionWarnings(resources?.limits, `${here}.resources.limits`, [name]),
      ...fractionWarnings(resources?.requests, `${here}.resources.requests`, [name]),
    ]),
    ...variableWarnings(env, `${here}.env`),
  ]);
}

function containersOf(spec: PodSpec, path: string): { container: core.Container; here: string }[] {
  return (['initContainers', 'containers', 'ephemeralContainers'] as const).flatMap((field) =>
    ((spec[field] ?? []) as core.Container[]).map((container, i) => ({ container, here: `${path}.${field}[${i}]` })),
  );
}

/** Warns of variables that hide an earlier one of the same name. One that extends the earlier value is meant so. */
function variableWarnings(variables: readonly core.EnvVar[], path: string): string[] {
  const known = new Set<string>();
  return variables.flatMap(({ name, value = '', valueFrom }, i) => {
    if (!known.has(name)) {
      known.add(name);
      return [];
    }
    const earlier = `$(${name})`;
    if (valueFrom === undefined && value !== earlier && value.includes(earlier)) return [];
    return [`${path}[${i}]: hides previous definition of "${name}", which may be dropped when using apply`];
  });
}

interface DeclaredPort {
  readonly port: core.ContainerPort;
  readonly here: string;
}

/** Returns the warnings about ports that more than one container, or one container twice, declares. */
export function portWarnings(spec: PodSpec, path: string): string[] {
  const ports = containersOf(spec, path).flatMap(({ container, here }) =>
    (container.ports ?? []).map((port, i): DeclaredPort => ({ port, here: `${here}.ports[${i}]` })),
  );
  const overlaps = ports.flatMap((one, i) => [
    ...hostWarning(one),
    ...ports.slice(0, i).flatMap((other) => overlapWarning(one, other)),
  ]);
  return [...overlaps, ...portNameWarnings(ports)];
}

function hostWarning({ port, here }: DeclaredPort): string[] {
  const { name = '', hostPort = 0, containerPort, protocol = '', hostIP = '' } = port;
  if (hostIP === '' || hostPort !== 0) return [];
  const shown = `{Name:${name} HostPort:0 ContainerPort:${containerPort} Protocol:${protocol} HostIP:${hostIP}}`;
  return [`${here}: hostIP set without hostPort: ${shown}`];
}

function overlapWarning({ port, here }: DeclaredPort, earlier: DeclaredPort): string[] {
  const other = earlier.port;
  if (port.containerPort !== other.containerPort || port.protocol !== other.protocol) return [];
  const hostPort = port.hostPort ?? 0;
  const otherHostPort = other.hostPort ?? 0;
  const ip = port.hostIP ?? '';
  const otherIp = other.hostIP ?? '';
  if (hostPort === otherHostPort && ip === otherIp) return [`${here}: duplicate port definition with ${earlier.here}`];
  if (hostPort === 0 || otherHostPort === 0) return [`${here}: overlapping port definition with ${earlier.here}`];
  const isAmbiguous = hostPort === otherHostPort && (ip === '') !== (otherIp === '');
  return isAmbiguous ? [`${here}: dangerously ambiguous port definition with ${earlier.here}`] : [];
}

function portNameWarnings(ports: readonly DeclaredPort[]): string[] {
  const first = new Map<string, string>();
  return ports.flatMap(({ port: { name }, here }) => {
    if (!name) return [];
    const other = first.get(name);
    if (other === undefined) {
      first.set(name, here);
      return [];
    }
    const effect = `services and probes that select ports by name will use ${other}`;
    return [`${here}: duplicate port name "${name}" with ${other}, ${effect}`];
  });
}
