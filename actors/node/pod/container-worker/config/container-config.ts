/** The configuration of a container that the runtime gets when it creates the container. */

import { byteCount, cpuMilli } from '../../../../../protocol/kubernetes/quantity.ts';
import { sysctlPath } from '../../../../../protocol/kubernetes/sysctl-name.ts';
import type { ContainerConfig, ContainerResources } from '../../../../../protocol/messages/cri.ts';
import type { Container, ContainerPort, PodSpec } from '../../../../../protocol/objects.ts';
import { type ContainerMounts, cleanPath } from '../../volumes/mounts.ts';
import { withDefaultTag } from '../pull-policy.ts';
import { expandVariables } from './expansion.ts';
import { securityOf } from './security.ts';
import { storageLimits } from './storage-limits.ts';

/** Returns the configuration of a container, from its spec, its environment and its mounts. */
export function containerConfig(
  pod: PodSpec,
  container: Container,
  ports: readonly ContainerPort[],
  attempt: number,
  variables: Readonly<Record<string, string>>,
  mounts: ContainerMounts,
): ContainerConfig {
  const { command, args } = container;
  const config: ContainerConfig = {
    name: container.name,
    attempt,
    image: withDefaultTag(container.image ?? ''),
    env: variables,
    ports,
    resources: containerResources(container, pod),
  };
  const storage = storageLimits(pod, container);
  if (storage !== undefined) config.storage = storage;
  if (command !== undefined) config.command = command.map((word) => expandVariables(word, variables));
  if (args !== undefined) config.args = args.map((word) => expandVariables(word, variables));
  const { terminationMessagePath = '/dev/termination-log' } = container;
  if (terminationMessagePath !== '/dev/termination-log') config.terminationMessagePath = terminationMessagePath;
  if (container.terminationMessagePolicy === 'FallbackToLogsOnError') config.fallsBackToLogs = true;
  const sysctls = pod.securityContext?.sysctls;
  if (sysctls?.length) config.sysctls = Object.fromEntries(sysctls.map(({ name, value }) => [sysctlPath(name), value]));
  if (container.stdin) config.stdin = true;
  if (container.stdinOnce) config.stdinOnce = true;
  if (container.tty) config.tty = true;
  if (!isEmpty(mounts.files)) config.files = mounts.files;
  if (!isEmpty(mounts.volumes)) config.volumes = mounts.volumes;
  if (mounts.options !== undefined) config.mounts = mounts.options;
  const security = securityOf(pod, container);
  if (security !== undefined) config.security = security;
  if (pod.hostUsers === false) config.hasOwnUsers = true;
  if (container.workingDir) config.workingDir = `/${cleanPath(container.workingDir)}`;
  if (!isEmpty(mounts.images)) config.imageVolumes = mounts.images;
  return config;
}

/**
 * Returns a container's requests and limits. A request that is not set equals the limit. A container without a limit of
 * its own can use as much as its pod.
 */
export function containerResources(container: Container, podSpec: Pick<PodSpec, 'resources'>): ContainerResources {
  const { requests = {}, limits = {} } = container.resources ?? {};
  const podLimits = podSpec.resources?.limits;
  const effectiveLimits = podLimits === undefined ? limits : { ...podLimits, ...limits };
  const cpuRequest = requests.cpu ?? limits.cpu;
  const memoryRequest = requests.memory ?? limits.memory;
  const resources: ContainerResources = {};
  if (cpuRequest !== undefined) resources.cpuRequestMilli = cpuMilli(cpuRequest);
  if (effectiveLimits.cpu !== undefined) resources.cpuLimitMilli = cpuMilli(effectiveLimits.cpu);
  if (memoryRequest !== undefined) resources.memoryRequestBytes = byteCount(memoryRequest);
  if (effectiveLimits.memory !== undefined) resources.memoryLimitBytes = byteCount(effectiveLimits.memory);
  return resources;
}

function isEmpty(record: object): boolean {
  for (const _ in record) return false;
  return true;
}
