/**
 * Puts a real process behind a Service: a pod that passes requests on to it, and a selector that selects only this pod.
 */

import { forwardLabel } from '../../../protocol/container-program.ts';
import type { Pod, Service, ServicePort } from '../../../protocol/objects.ts';

/** The annotation that keeps the selector that a forwarded Service had before. */
const selectorAnnotation = 'troupe/forwarded-selector';

type Selector = Readonly<Record<string, string>>;

/** A merge patch of a Service. */
interface ServicePatch {
  readonly metadata: { readonly annotations: Readonly<Record<string, string | null>> };
  readonly spec: { readonly selector: Readonly<Record<string, string | null>> | null };
}

/** Returns the port of a Service by its number or name, or its only one. Undefined if there is no such port. */
export function findPort({ spec }: Service, wanted: string | undefined): ServicePort | undefined {
  const { ports = [] } = spec;
  if (wanted === undefined) return ports.length === 1 ? ports[0] : undefined;
  return ports.find(({ port, name }) => String(port) === wanted || name === wanted);
}

/** Returns the name of the pod that stands behind a forwarded Service. */
export function forwardingPodName(service: string): string {
  return `${service.slice(0, 55)}-forward`;
}

/** Makes the pod that passes the requests to a port of a Service on to `address`, on one of `nodes` if given. */
export function forwardingPod(
  { metadata }: Service,
  { port, targetPort = port }: ServicePort,
  address: string,
  nodes?: string[],
): Pod {
  const isNamed = typeof targetPort === 'string' && !/^\d+$/.test(targetPort);
  const containerPort = isNamed ? port : Number(targetPort);
  const name = forwardingPodName(metadata.name);
  const program = { forward: address, startupMs: 0 };
  const nodeSelectorTerms = [{ matchExpressions: [{ key: 'kubernetes.io/hostname', operator: 'In', values: nodes }] }];
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: {
      name,
      ...(metadata.namespace !== undefined && { namespace: metadata.namespace }),
      labels: { [forwardLabel]: metadata.name.slice(0, 63) },
      annotations: { 'troupe/workload': JSON.stringify(program) },
    },
    spec: {
      containers: [
        {
          name: 'forward',
          image: 'troupe/forward',
          ports: [{ containerPort, ...(isNamed && { name: targetPort as string }) }],
          // Every level of Pod Security allows this pod.
          securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: ['ALL'] } },
        },
      ],
      securityContext: { runAsNonRoot: true, runAsUser: 65_532, seccompProfile: { type: 'RuntimeDefault' } },
      ...(nodes && {
        affinity: { nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms } } },
      }),
      tolerations: [{ operator: 'Exists' }],
      terminationGracePeriodSeconds: 0,
    },
  } as Pod;
}

/** Returns the selector that a Service has by itself; undefined if it has none. */
function ownSelector({ metadata, spec }: Service): Selector | undefined {
  const kept = metadata.annotations?.[selectorAnnotation];
  const { [forwardLabel]: _, ...current } = spec.selector ?? {};
  // Somebody who applies the Service again may change its selector meanwhile.
  if (kept === undefined || Object.keys(current).length > 0) return spec.selector === undefined ? undefined : current;
  return JSON.parse(kept) ?? undefined;
}

/** Returns whether a Service selects only the forwarding pod. */
export function isForwarded({ spec }: Service): boolean {
  return spec.selector?.[forwardLabel] !== undefined && Object.keys(spec.selector).length === 1;
}

/** Makes the patch that lets a Service select only the forwarding pod. */
export function forwardPatch(service: Service): ServicePatch {
  const kept = JSON.stringify(ownSelector(service) ?? null);
  const selector = { [forwardLabel]: service.metadata.name.slice(0, 63) };
  return {
    metadata: { annotations: { [selectorAnnotation]: kept } },
    spec: { selector: { ...without(service.spec.selector), ...selector } },
  };
}

/** Makes the patch that gives a Service its own selector back; undefined if it is not forwarded. */
export function restorePatch(service: Service): ServicePatch | undefined {
  if (service.metadata.annotations?.[selectorAnnotation] === undefined) return undefined;
  const own = ownSelector(service);
  return {
    metadata: { annotations: { [selectorAnnotation]: null } },
    spec: { selector: own === undefined ? null : { ...without(service.spec.selector), ...own } },
  };
}

function without(selector: Selector = {}): Record<string, null> {
  return Object.fromEntries(Object.keys(selector).map((key) => [key, null]));
}
