/** What is assumed about the programs in containers, which are simulated and never run. */

import { isPlainServer } from '../../actors/node/pod/container-worker/config/known-servers.ts';
import { listeningPorts, probedPorts } from '../../actors/node/pod/container-worker/config/listening-ports.ts';
import { findEntry } from '../../actors/outside/registry/catalogue.ts';
import { defaultMemoryBytes } from '../../actors/programs/process-plan.ts';
import { findExecutable } from '../../actors/programs/shell/image-executables.ts';
import { isKnownCommand } from '../../actors/programs/shell/known-programs.ts';
import { runtimeBytes } from '../../actors/programs/start-errors.ts';
import { findStockServer, stockServers } from '../../actors/programs/stock-servers.ts';
import type { Omission } from '../../protocol/assumptions.ts';
import type { ClientChoice } from '../../protocol/client-settings.ts';
import { programAnnotation } from '../../protocol/container-program.ts';
import { withoutVersion } from '../../protocol/image-reference.ts';
import { byteCount } from '../../protocol/kubernetes/quantity.ts';
import type { InventoryContainer } from '../../protocol/model-scope.ts';
import type { Probe } from '../../protocol/objects.ts';
import type { Inventory } from './inventory.ts';
import type { ServiceIndex } from './service-index.ts';

/** Returns what is assumed about the programs of all containers. */
export function findGuesses({ containers }: Inventory, services: ServiceIndex): Omission[] {
  const targets = targetPortsOf(services);
  const checks = [
    guessImage,
    guessTask,
    (one: InventoryContainer) => guessProbes(one, targets.get(one)),
    (one: InventoryContainer) => findStockPort(one, targets.get(one)),
    guessMemory,
    findGrpcCalls,
  ];
  return [
    ...containers.filter((one) => !runsExecutables(one)).flatMap((one) => checks.flatMap((check) => check(one))),
    ...findClosedPorts(services),
  ];
}

/** Returns whether a container runs only a shell or its tools, which are simulated command by command. */
export function runsShell({ program, describedBy }: InventoryContainer): boolean {
  return describedBy === 'catalogue' && program.startupMs === 0;
}

/** Returns whether a container runs the executables of its image, which say themselves what they leave out. */
export function runsExecutables({ pod, container, program }: InventoryContainer): boolean {
  const { executables, entrypoint } = program;
  if (executables === undefined || pod.metadata.annotations?.[programAnnotation] !== undefined) return false;
  const command = container.command ?? entrypoint ?? [];
  return findExecutable(executables, command[0] ?? '') !== undefined || isKnownCommand(command);
}

function guessImage(candidate: InventoryContainer): Omission[] {
  const { container, describedBy } = candidate;
  const subject = withoutVersion(container.image ?? '');
  if (describedBy === 'user' || runsShell(candidate) || /(^|\/)pause$/.test(subject)) return [];
  return [{ name: describedBy === 'nobody' ? 'unknown-images' : 'catalogue-images', subject }];
}

function guessTask({ owner, container, program, describedBy, isTask }: InventoryContainer): Omission[] {
  const hasEnd = (program.exitAfterMs ?? program.taskCpuMs ?? program.program) !== undefined;
  const isDescribed = hasEnd || (describedBy === 'user' && program.taskMs !== undefined);
  // What the shell cannot run, it reports itself.
  if (!isTask || isDescribed || isKnownCommand(container.command ?? [])) return [];
  if (describedBy === 'user' && /^(Cron)?Job\//.test(owner)) return [];
  return [{ name: 'tasks', subject: container.name, owner }];
}

/** Returns the ports that Services target, by the containers behind them. */
function targetPortsOf(services: ServiceIndex): Map<InventoryContainer, unknown[]> {
  const targets = new Map<InventoryContainer, unknown[]>();
  for (const service of services.all) {
    const ports = (service.spec.ports ?? []).map(({ port, targetPort = port }) => targetPort);
    for (const one of services.containersBehind(service)) targets.set(one, [...(targets.get(one) ?? []), ...ports]);
  }
  return targets;
}

/** Returns whether a container runs a server of which the ports and the pages are known. */
function isStock({ container, program }: Pick<InventoryContainer, 'container' | 'program'>): boolean {
  const { image = '', env = [], volumeMounts = [] } = container;
  const variables = env.map(({ name }) => name);
  const mountPaths = volumeMounts.map(({ mountPath }) => mountPath);
  return findStockServer(program, { ...container, image, variables, mountPaths }) !== undefined;
}

/** Finds probes that pass here only because the simulated program adapts to them, or fail because it cannot. */
function guessProbes(
  { owner, container, program, describedBy }: InventoryContainer,
  targets: readonly unknown[] = [],
): Omission[] {
  const { startupProbe, readinessProbe, livenessProbe, ports = [], image = '' } = container;
  const probes = [startupProbe, readinessProbe, livenessProbe].filter((probe) => probe !== undefined);
  const texts: string[] = [];
  const usual = program.defaultPorts ?? [];
  const declared = ports.map(({ containerPort }) => containerPort).join(', ') || 'no port';
  const isKnown = isStock({ container, program });
  const settings = JSON.stringify([container.command, container.args, container.env]);
  for (const port of program.ports === undefined && !isKnown ? probedPorts(container) : []) {
    const isNamed = ports.length === 0 && (targets.includes(port) || new RegExp(`\\b${port}\\b`).test(settings));
    if (!usual.includes(port) && !isNamed && !netcatPorts(container).includes(port))
      texts.push(
        `a probe of ${owner} targets port ${port}, which is assumed to be open; the container declares ${declared}`,
      );
  }
  const numberOf = (port: unknown) => ports.find(({ name }) => name === port)?.containerPort ?? port;
  for (const { httpGet, tcpSocket } of probes) {
    const host = (httpGet ?? tcpSocket)?.host ?? '';
    const isBound = program.dnsCache === true && container.args?.some((arg) => arg.split(/[=,]/).includes(host));
    if (!isBound && !/^(localhost|127\..*|)$/.test(host))
      texts.push(`a probe of ${owner} targets ${host}, but simulated programs listen only on their pod IP`);
    if (httpGet === undefined) continue;
    const port = numberOf(httpGet.port);
    if (probes.some(({ grpc }: Probe) => grpc?.port === port))
      texts.push(`the probes of ${owner} use both HTTP and gRPC on port ${port}, which is assumed to speak both`);
    if (
      describedBy === 'catalogue' &&
      isPlainServer(image) &&
      !isKnown &&
      (httpGet.path ?? '/') !== '/' &&
      !program.ingressController
    )
      texts.push(`a probe of ${owner} asks ${withoutVersion(image)} for ${httpGet.path}, which is assumed to exist`);
  }
  if (describedBy === 'catalogue' && /(^|\/)etcd$/.test(withoutVersion(image)) && /initial.cluster/i.test(settings))
    texts.push(`each etcd member of ${owner} is assumed to be healthy alone; a real one needs a quorum`);
  return texts.map((text) => ({ name: 'probes', subject: owner, text }));
}

/** Finds a stock server that is expected on another port than the only one on which it listens. */
function findStockPort(one: InventoryContainer, targets: readonly unknown[] = []): Omission[] {
  const { owner, container, program, pod } = one;
  if (program.stock === undefined || program.ports !== undefined || !isStock(one)) return [];
  const { port } = stockServers[program.stock];
  const { ports = [], startupProbe, readinessProbe, livenessProbe } = container;
  const probed = [startupProbe, readinessProbe, livenessProbe].map(
    (probe) => (probe?.httpGet ?? probe?.tcpSocket)?.port,
  );
  const expected = [
    ...ports.map(({ containerPort }) => containerPort),
    ...(pod.spec.containers.length === 1 ? [...probed, ...targets] : []),
  ];
  const other = expected.find((wanted) => typeof wanted === 'number' && wanted !== port);
  if (other === undefined) return [];
  const text = `${program.stock} in ${owner} listens only on port ${port}, not on ${other}: the pod does not change its configuration`;
  return [{ name: 'ports', subject: owner, text }];
}

function guessMemory({ owner, container, program }: InventoryContainer): Omission[] {
  const limit = container.resources?.limits?.memory;
  const bytes = limit === undefined ? 0 : byteCount(limit);
  if (program.memoryBytes !== undefined || bytes < runtimeBytes || bytes >= defaultMemoryBytes / 2) return [];
  const text = `the container ${container.name} of ${owner} is assumed to start within its memory limit of ${limit}`;
  return [{ name: 'memory', subject: owner, text }];
}

function findGrpcCalls({ owner, program }: InventoryContainer): Omission[] {
  return (program.dependencies ?? []).flatMap(({ client }) => findDeadline(client, owner));
}

/** Returns what is not simulated of a gRPC client's deadline, if it has one. */
export function findDeadline(client: ClientChoice | undefined, subject: string): Omission[] {
  if (typeof client !== 'object' || client.like !== 'grpc' || client.deadline === undefined) return [];
  const text = `servers finish the work for gRPC calls of ${subject} after their deadline; real handlers may stop earlier`;
  return [{ name: 'grpc', subject, text }];
}

/** Returns the ports that a container's command opens itself, with `nc -l`. */
function netcatPorts({ command = [], args = [] }: InventoryContainer['container']): number[] {
  const calls = [...command, ...args].join(' ').match(/\bnc( -\w+)* -\w*l[^;|&\n]*/g) ?? [];
  return calls.flatMap((call) => call.match(/\d+/g) ?? []).map(Number);
}

/** Finds the ports of Services that no simulated program opens, though the real one may. */
function findClosedPorts(services: ServiceIndex): Omission[] {
  return services.all.flatMap((service) => {
    const behind = services.containersBehind(service).filter(({ isTask }) => !isTask);
    if (
      behind.length === 0 ||
      behind.every((one) => one.program.ports !== undefined || runsExecutables(one) || isStock(one))
    )
      return [];
    const open = new Set(
      behind.flatMap(({ pod, container, program, describedBy }) => [
        ...(program.ports ?? listeningPorts(pod, container).map(({ containerPort }) => containerPort)),
        ...netcatPorts(container),
        ...(describedBy === 'user' && container.ports === undefined ? (program.defaultPorts ?? []) : []),
      ]),
    );
    const subject = `Service/${service.metadata.name}`;
    return (service.spec.ports ?? []).flatMap(({ port, targetPort = port }): Omission[] => {
      if (typeof targetPort !== 'number' || open.has(targetPort)) return [];
      const text = `${subject} targets port ${targetPort}, which no container declares; it is assumed to be closed`;
      return [{ name: 'ports', subject, text }];
    });
  });
}

/** Finds the descriptions of images that nothing uses. `ofPods` are the images of all pods that were created. */
export function findUnusedImages({ images, containers }: Inventory, ofPods: Iterable<string>): Omission[] {
  const used = [...new Set([...ofPods, ...containers.map(({ container }) => container.image ?? '')])];
  const repositories = new Set(used.map(withoutVersion));
  const bases = images.flatMap(({ base }) => base ?? []);
  return images.flatMap((entry): Omission[] => {
    // Another version of an image that is used may be meant for a variant of the story.
    if (repositories.has(withoutVersion(entry.image))) return [];
    const isUsed = [...used, ...bases].some((image) => findEntry([entry], image) !== undefined);
    return isUsed ? [] : [{ name: 'unused-images', subject: entry.image }];
  });
}
