/** The remedies that add a probe, or change its timing. None of them removes one. */

import type { Container, Probe, Service } from '../../../protocol/objects.ts';
import { lacksReadiness } from '../play/guesses.ts';
import { mayListen } from '../play/programs.ts';
import { type DeployedWorkload, targetPortOf } from '../play/workloads.ts';
import { type Change, setField, setInContainer } from './changes.ts';
import { keepsData } from './choices.ts';
import { type DeployedApplication, hasCause, leastFactor, type Patient } from './patient.ts';

/** Returns the TCP port of the pods to which the requests for a workload go. */
export function requestedPortOf(
  { name, services, pod }: DeployedWorkload,
  deployed: DeployedApplication,
): number | undefined {
  const flow = deployed.flows.find(({ workloads }) => workloads.includes(name));
  const known = deployed.application.services.find((one) => one.name === flow?.service);
  const service = services.find(({ object }) => object.metadata.name === known?.object.name)?.object as Service;
  if (flow === undefined || service === undefined) return undefined;
  const { port } = flow.call ?? flow.entry;
  const { protocol = 'TCP' } = service.spec.ports?.find((one) => one.port === port) ?? {};
  return protocol === 'TCP' ? targetPortOf(service, port, pod) : undefined;
}

export function probeReadiness({ workload, deployed }: Patient): Change[] {
  const port = requestedPortOf(workload, deployed);
  // A probe on a port where nothing listens would keep every pod from getting ready.
  if (port === undefined || !mayListen(workload, port)) return [];
  // The members of a store may open their port only once they have found each other, for which they must be ready.
  if (!lacksReadiness(workload) || workload.role === 'store') return [];
  return [setInContainer(workload, 'a readiness probe', ['readinessProbe'], { tcpSocket: { port }, periodSeconds: 2 })];
}

export function serveOnlyReady({ workload, deployed }: Patient): Change[] {
  // The members of a cluster find each other that way before they are ready.
  if (keepsData(workload, deployed.manifests)) return [];
  const servesUnready = ({ spec }: Service) => spec.publishNotReadyAddresses && spec.clusterIP !== 'None';
  return workload.services
    .filter(({ object }) => servesUnready(object as Service))
    .map((service) => setField(service, 'a Service with only ready pods', ['spec', 'publishNotReadyAddresses'], null));
}

type ProbeKind = 'startup' | 'liveness' | 'readiness';

/** Returns a change for each container that has a probe, and for which `newValue` gives a new value of its field. */
function retime(
  { workload }: Patient,
  title: string,
  [kind, field]: readonly [ProbeKind, keyof Probe],
  newValue: (current: number) => number | false,
): Change[] {
  return workload.pod.spec.containers.flatMap((container) => {
    const probe = container[`${kind}Probe`];
    const value = probe !== undefined && newValue(Number(probe[field] ?? 0));
    return value === false ? [] : [setInContainer(workload, title, [`${kind}Probe`, field], value, container)];
  });
}

function handlerOf({ httpGet, tcpSocket, grpc, exec }: Probe): Probe {
  if (httpGet !== undefined) return { httpGet };
  return tcpSocket ? { tcpSocket } : grpc ? { grpc } : { ...(exec && { exec }) };
}

/** Five minutes, as in the documentation of Kubernetes. */
const startupTiming = { periodSeconds: 5, failureThreshold: 60 };

export function allowSlowStart(patient: Patient): Change[] {
  const { workload, factor = leastFactor } = patient;
  const add = (container: Container) => {
    const { livenessProbe, startupProbe } = container;
    if (livenessProbe === undefined || startupProbe !== undefined) return [];
    const probe = { ...handlerOf(livenessProbe), ...startupTiming };
    return [setInContainer(workload, 'a startup probe', ['startupProbe'], probe, container)];
  };
  return [
    ...workload.pod.spec.containers.flatMap(add),
    ...retime(patient, 'a longer startup probe', ['startup', 'failureThreshold'], (count) => 2 * factor * count),
  ];
}

const patientTimeoutSeconds = 5;

export function waitForProbes(patient: Patient): Change[] {
  const seconds = (patientTimeoutSeconds * (patient.factor ?? leastFactor)) / leastFactor;
  return (['startup', 'liveness', 'readiness'] as const)
    .filter((kind) => hasCause(patient, new RegExp(`^probe ${kind} timeoutSeconds`)))
    .flatMap((kind) =>
      retime(patient, 'a longer timeout for probes', [kind, 'timeoutSeconds'], (now) => now < seconds && seconds),
    );
}

/** The default of Kubernetes. */
const usualThreshold = 3;

export function forgiveOneFailure(patient: Patient): Change[] {
  const title = 'a probe that tolerates a single failure';
  return (['liveness', 'readiness'] as const)
    .filter((kind) => hasCause(patient, new RegExp(`^probe ${kind}`)))
    .flatMap((kind) =>
      retime(patient, title, [kind, 'failureThreshold'], (now) => now < usualThreshold && usualThreshold),
    );
}

/** A restart does not bring a dependency back. */
export function probeOnlyItself(patient: Patient): Change[] {
  const { workload } = patient;
  const { httpGet, ...timing } = workload.main.livenessProbe ?? {};
  if (httpGet === undefined || !hasCause(patient, /^call /)) return [];
  const probe = { tcpSocket: { port: httpGet.port }, ...timing };
  return [setInContainer(workload, 'a liveness probe that needs no other service', ['livenessProbe'], probe)];
}

const quickPeriodSeconds = 2;

export function probeSooner(patient: Patient): Change[] {
  const field = hasCause(patient, /^probe delay/) ? 'initialDelaySeconds' : 'periodSeconds';
  const shorten = (now: number) => now > 2 * quickPeriodSeconds && quickPeriodSeconds;
  return retime(patient, 'a quicker readiness probe', ['readiness', field], shorten);
}
