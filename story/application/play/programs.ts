/** Gives the workloads of an application their programs, as annotations of their pods. */

import { listeningPorts } from '../../../actors/node/pod/container-worker/config/listening-ports.ts';
import { withField } from '../../../cluster/manifests/field-values.ts';
import type { Manifest } from '../../../cluster/manifests/manifests.ts';
import {
  type ContainerProgram,
  type ProgramDependency,
  programAnnotation,
} from '../../../protocol/container-program.ts';
import { amountsOf } from '../../../protocol/kubernetes/kinds/core/pod/pod-resources.ts';
import type { KubernetesObject, Service } from '../../../protocol/objects.ts';
import type { Application, Guesses, ServiceCall } from '../application.ts';
import { clientOfCall, startMsOf } from './guesses.ts';
import { type DeployedWorkload, findWorkloads, numbersInSettings, targetPortOf, targetPortsOf } from './workloads.ts';

/** The calls that a program makes while a request waits. */
const servingNeeds: readonly ServiceCall['need'][] = ['required', 'unsure', 'optional'];

/** Returns manifests whose workloads make the calls of an application for each request. */
export function withApplication(
  manifests: readonly Manifest[],
  application: Application,
  guesses: Guesses,
): Manifest[] {
  const workloads = findWorkloads(application, manifests);
  const described = new Map(
    workloads.map((workload) => {
      const calls = application.calls.filter(({ from, need }) => from === workload.name && servingNeeds.includes(need));
      const dependencies = calls.map((call) => {
        const isRequired = call.need === 'required' || (call.need === 'unsure' && guesses === 'harsh');
        return { ...dependencyOf(call, application, workloads, guesses), ...(!isRequired && { required: false }) };
      });
      return [workload.manifest, withProgram(workload, { ...programOf(workload, guesses), dependencies })];
    }),
  );
  return manifests.map((manifest) => ({ ...manifest, object: described.get(manifest) ?? manifest.object }));
}

/** Returns the object of a workload with a program for its main container. */
export function withProgram({ manifest, podPath }: DeployedWorkload, program: ContainerProgram): KubernetesObject {
  const path = [...podPath.slice(0, -1), 'metadata', 'annotations', programAnnotation];
  return withField(manifest.object, path, JSON.stringify(program));
}

/** What an unknown program uses. Nothing is known to exceed its memory limit. */
const memoryBytes = 24 * 1024 * 1024;

/** Returns the program of a workload, without its calls. */
export function programOf(workload: DeployedWorkload, guesses: Guesses): ContainerProgram {
  const { main, launchMs, onSigterm, shutdown, cpuMsPerRequest, latencyMs } = workload;
  const { memory = Number.POSITIVE_INFINITY } = amountsOf(main.resources?.limits);
  return {
    container: main.name,
    startupMs: startMsOf(workload, guesses),
    // The time of the start is given as a whole, whatever the CPU limit.
    startupCpuMs: 0,
    ports: servedPorts(workload),
    memoryBytes: Math.min(memoryBytes, Math.floor(memory / 2)),
    // A team that turns on pings also lets its servers accept them.
    connections: { minPingIntervalMs: 5000, permitsPingsWithoutCalls: true },
    ...(launchMs !== undefined && { launchMs }),
    ...(onSigterm !== undefined && { onSigterm }),
    ...(shutdown !== undefined && { shutdownMs: shutdown.ms, keepsConnections: shutdown.keepsConnections }),
    ...(cpuMsPerRequest !== undefined && { cpuMsPerRequest }),
    ...(latencyMs !== undefined && { latencyMs }),
  };
}

/**
 * Returns the ports of the main container. `containerPort` opens and closes nothing, so it also listens where its
 * Services lead, unless the pod declares ports and they lead to none of them: that may be a mistake.
 */
function servedPorts(workload: DeployedWorkload): number[] {
  const { pod, main } = workload;
  const portsOf = (containers: typeof pod.spec.containers) =>
    containers.flatMap((container) => listeningPorts(pod, container).map(({ containerPort }) => containerPort));
  const own = portsOf([main]);
  const others = portsOf(pod.spec.containers.filter((container) => container !== main));
  const targets = targetPortsOf(workload);
  const settings = numbersInSettings(main);
  const isPlausible =
    main.ports === undefined || targets.some((port) => [...own, ...others, ...settings].includes(port));
  return [...new Set([...own, ...(isPlausible ? targets.filter((port) => !others.includes(port)) : [])])];
}

/** Returns whether the manifests show that a workload listens on a port, or declare no ports that speak against it. */
export function mayListen({ pod, main }: DeployedWorkload, port: number | undefined): boolean {
  if (port === undefined) return false;
  const open = [...pod.spec.containers, ...(pod.spec.initContainers ?? [])].flatMap((one) => listeningPorts(pod, one));
  return (
    main.ports === undefined || open.some((one) => one.containerPort === port) || numbersInSettings(main).includes(port)
  );
}

/** Returns a call as the dependency of a program. */
export function dependencyOf(
  call: ServiceCall,
  application: Application,
  workloads: readonly DeployedWorkload[],
  guesses: Guesses,
): ProgramDependency {
  return { target: addressOf(call.to, call.port, application, workloads), client: clientOfCall(call, guesses) };
}

/** Returns the host and port of a Service. The name of a headless one leads straight to the pods, and to their port. */
export function addressOf(
  name: string,
  port: number,
  { services }: Application,
  workloads: readonly DeployedWorkload[],
): string {
  const known = services.find((one) => one.name === name);
  if (known === undefined) return `${name}:${port}`;
  const behind = workloads.find((one) => known.workloads.includes(one.name));
  const service = behind?.services.find(({ object }) => object.metadata.name === known.object.name)?.object as
    | Service
    | undefined;
  const podPort = behind && service?.spec.clusterIP === 'None' ? targetPortOf(service, port, behind.pod) : undefined;
  return `${known.object.name}.${known.object.namespace}:${podPort ?? port}`;
}
