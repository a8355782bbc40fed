/** Reads objects in API versions that Kubernetes has removed, as `kubectl convert` would. */

import { withFields } from '../../protocol/copy-object.ts';
import { isJsonObject, type JsonObject } from '../../protocol/json-object.ts';
import { apiVersionOf, findKind } from '../../protocol/kubernetes/resources.ts';
import { fieldsOf, objectsOf, textOf } from '../../protocol/kubernetes/tables/fields.ts';
import { findRecordedKind } from '../../story/import/recording.ts';

/** Returns whether an object is in a beta or alpha version of Kubernetes's own groups that is not served. */
export function isRemovedVersion({ apiVersion, kind }: JsonObject): boolean {
  const isOwn = /^([a-z]+|[a-z.]{1,40}\.k8s\.io)\/v\d(alpha|beta)\d$/.test(textOf(apiVersion));
  const isKnown = kind === 'PodSecurityPolicy' || findRecordedKind(textOf(apiVersion), textOf(kind)) !== undefined;
  return isOwn && isKnown && findKind(textOf(apiVersion), textOf(kind)) === undefined;
}

/** Returns an object in today's version; undefined for a kind that is gone, or that has changed too much. */
export function inServedVersion(object: JsonObject): JsonObject | undefined {
  const kind = findRecordedKind(textOf(object.apiVersion), textOf(object.kind));
  if (kind === undefined || kind.kind === 'CustomResourceDefinition') return undefined;
  const convert = Object.hasOwn(specConversions, kind.kind) ? specConversions[kind.kind] : undefined;
  return { ...object, apiVersion: apiVersionOf(kind), ...(convert && { spec: convert(fieldsOf(object.spec)) }) };
}

/** The selector of a workload was optional. */
function withSelector(spec: JsonObject): JsonObject {
  const matchLabels = fieldsOf(fieldsOf(spec.template).metadata).labels;
  return withFields(spec, { selector: spec.selector ?? { matchLabels }, rollbackTo: undefined });
}

function backendOf(backend: unknown): unknown {
  if (!isJsonObject(backend) || backend.serviceName === undefined) return backend;
  const { serviceName, servicePort } = backend;
  return {
    service: { name: serviceName, port: { [typeof servicePort === 'number' ? 'number' : 'name']: servicePort } },
  };
}

function ruleOf(rule: JsonObject): JsonObject {
  const paths = objectsOf(fieldsOf(rule.http).paths).map((path) => ({
    pathType: 'ImplementationSpecific',
    ...path,
    backend: backendOf(path.backend),
  }));
  return paths.length === 0 ? rule : { ...rule, http: { paths } };
}

/** Of the metrics of `v2beta1`, only those of resources are played. */
function metricsOf(metric: JsonObject): JsonObject[] {
  const { name, target, targetAverageUtilization, targetAverageValue } = fieldsOf(metric.resource);
  if (Object.values(metric).some((source) => fieldsOf(fieldsOf(source).target).type !== undefined)) return [metric];
  if (name === undefined || target !== undefined) return [];
  const converted =
    targetAverageValue === undefined
      ? { type: 'Utilization', averageUtilization: targetAverageUtilization }
      : { type: 'AverageValue', averageValue: targetAverageValue };
  return [{ type: 'Resource', resource: { name, target: converted } }];
}

const specConversions: Readonly<Record<string, (spec: JsonObject) => JsonObject>> = {
  Deployment: withSelector,
  DaemonSet: withSelector,
  StatefulSet: withSelector,
  ReplicaSet: withSelector,
  Ingress: (spec) =>
    withFields(spec, {
      backend: undefined,
      defaultBackend: backendOf(spec.backend),
      rules: spec.rules === undefined ? undefined : objectsOf(spec.rules).map(ruleOf),
    }),
  HorizontalPodAutoscaler: (spec) => ({ ...spec, metrics: objectsOf(spec.metrics).flatMap(metricsOf) }),
};
