/** The defaults of a pod, as Kubernetes's core/v1 defaulting sets them. */

import type * as core from '../../../../api-types/core-v1.ts';
import { memoizeByObject } from '../../../../memoize.ts';
import type { Pod, PodSpec, PodTemplateSpec } from '../../../../objects.ts';
import { fillMissing, fillZeros, mapEach, mapField } from '../../fill-fields.ts';
import { defaultPodResources } from './pod-level-resources.ts';
import { defaultPullPolicy, defaultVolume } from './volume-defaults.ts';

/** Fills in the defaults of a pod, including those that templates do not get. */
export function defaultPod(pod: Pod): Pod {
  const spec = defaultSpecOfPod(pod.spec ?? {});
  return spec === pod.spec ? pod : { ...pod, spec };
}

const defaultSpecOfPod = memoizeByObject((original: PodSpec): PodSpec => {
  // Admission runs before validation, which refuses a pod without containers.
  const filled = fillMissing(defaultPodSpec(original), { enableServiceLinks: true, containers: [] });
  const spec = mapField(filled, 'terminationGracePeriodSeconds', (seconds) => (seconds < 0 ? 1 : seconds));
  const containers = (list: core.Container[]) => mapEach(list, (container) => defaultPodContainer(container, spec));
  return defaultPodResources(mapField(mapField(spec, 'containers', containers), 'initContainers', containers));
});

/** Fills in the defaults of a controller's pod template. */
export function defaultTemplate(template: PodTemplateSpec): PodTemplateSpec {
  const spec = defaultPodSpec(template.spec ?? ({} as PodSpec));
  return fillMissing(spec === template.spec ? template : { ...template, spec }, { metadata: {} });
}

/** Fills in the defaults of a pod spec, in a pod or in a template. */
function defaultPodSpec(spec: PodSpec): PodSpec {
  const account = spec.serviceAccountName || spec.serviceAccount;
  let filled = fillMissing(spec, {
    dnsPolicy: 'ClusterFirst',
    restartPolicy: 'Always',
    securityContext: {},
    schedulerName: 'default-scheduler',
    terminationGracePeriodSeconds: 30,
    // The older field is kept as an alias of the newer one.
    ...(account && { serviceAccountName: account, serviceAccount: account }),
  });
  filled = mapField(filled, 'containers', (list) => mapEach(list, defaultContainer));
  filled = mapField(filled, 'initContainers', (list) => mapEach(list, defaultContainer));
  filled = mapField(filled, 'ephemeralContainers', (list) =>
    mapEach(list, (container) => defaultContainer(container) as core.EphemeralContainer),
  );
  return mapField(filled, 'volumes', (list) => mapEach(list, defaultVolume));
}

function defaultContainer<T extends core.Container | core.EphemeralContainer>(container: T): T {
  let filled: core.Container = fillMissing(container as core.Container, {
    imagePullPolicy: defaultPullPolicy(container.image ?? ''),
    resources: {},
    terminationMessagePath: '/dev/termination-log',
    terminationMessagePolicy: 'File',
  });
  filled = mapField(filled, 'ports', (list) => mapEach(list, (port) => fillMissing(port, { protocol: 'TCP' })));
  filled = mapField(filled, 'env', (list) => mapEach(list, defaultVariable));
  for (const probe of ['livenessProbe', 'readinessProbe', 'startupProbe'] as const) {
    filled = mapField(filled, probe, defaultProbe);
  }
  return mapField(filled, 'lifecycle', defaultLifecycle) as T;
}

function defaultVariable(variable: core.EnvVar): core.EnvVar {
  return mapField(variable, 'valueFrom', (source) =>
    mapField(source, 'fieldRef', (field) => fillMissing(field, { apiVersion: 'v1' })),
  );
}

function defaultProbe(probe: core.Probe): core.Probe {
  const filled = fillZeros(probe, { timeoutSeconds: 1, periodSeconds: 10, successThreshold: 1, failureThreshold: 3 });
  return mapField(mapField(filled, 'httpGet', defaultHttpGet), 'grpc', (grpc) => fillMissing(grpc, { service: '' }));
}

function defaultLifecycle(lifecycle: core.Lifecycle): core.Lifecycle {
  const handler = (one: core.LifecycleHandler) => mapField(one, 'httpGet', defaultHttpGet);
  return mapField(mapField(lifecycle, 'postStart', handler), 'preStop', handler);
}

function defaultHttpGet(action: core.HTTPGetAction): core.HTTPGetAction {
  return fillMissing(action, { path: '/', scheme: 'HTTP' });
}

/**
 * Sets defaults that only pods get: missing requests equal the limits, and with the host's network, host ports equal
 * container ports.
 */
function defaultPodContainer(container: core.Container, spec: PodSpec): core.Container {
  const limits = container.resources?.limits;
  const asking =
    limits === undefined
      ? container
      : mapField(container, 'resources', (resources) => {
          const requests = fillMap(resources.requests ?? {}, limits);
          return requests === resources.requests ? resources : { ...resources, requests };
        });
  if (spec.hostNetwork !== true) return asking;
  const onHost = (port: core.ContainerPort) => fillZeros(port, { hostPort: port.containerPort });
  return mapField(asking, 'ports', (list) => mapEach(list, onHost));
}

/** Adds the missing entries of another map. Returns the map itself if nothing is missing. */
export function fillMap(map: Record<string, string>, other: Readonly<Record<string, string>>): Record<string, string> {
  return Object.keys(other).every((key) => Object.hasOwn(map, key)) ? map : { ...other, ...map };
}
