/** Environment variables of containers, in the words of `kubectl describe`. */

import type * as core from '../../../protocol/api-types/core-v1.ts';
import { milliValue, parseQuantity, type Quantity, wholeValue } from '../../../protocol/kubernetes/quantity.ts';
import type { Container, EnvVar, Pod } from '../../../protocol/objects.ts';
import { indentOf, type TextMap } from './lines.ts';

/** Describes the variables of a container. Fields of the pod are looked up if there is one. */
export function envLines(container: Container, pod: Pod | undefined): string {
  const { env = [], envFrom = [] } = container;
  const variables = env.map((variable) => `${variable.name}:\t${valueText(variable, container, pod)}`);
  return (
    (envFrom.length === 0 ? '' : block('Environment Variables from', envFrom.map(sourceText))) +
    block('Environment', variables)
  );
}

function block(title: string, lines: readonly string[]): string {
  const texts = lines.map((text) => `${indentOf(3)}${text}\n`);
  return `${indentOf(2)}${title}:${texts.length === 0 ? '\t<none>' : ''}\n${texts.join('')}`;
}

function sourceText({ configMapRef, secretRef, prefix }: core.EnvFromSource): string {
  const { name = '', optional = false } = configMapRef ?? secretRef ?? {};
  const kind = configMapRef ? 'ConfigMap' : secretRef ? 'Secret' : '';
  return `${name}\t${kind}${prefix ? ` with prefix '${prefix}'` : ''}\tOptional: ${optional}`;
}

function valueText({ value = '', valueFrom }: EnvVar, container: Container, pod: Pod | undefined): string {
  if (valueFrom === undefined) return value.replaceAll('\n', `\n${indentOf(3)}\t`);
  const { fieldRef, resourceFieldRef, secretKeyRef, configMapKeyRef } = valueFrom;
  if (fieldRef) {
    const { apiVersion = 'v1', fieldPath } = fieldRef;
    return `${pod === undefined ? '' : fieldText(pod, fieldPath)} (${apiVersion}:${fieldPath})`;
  }
  if (resourceFieldRef) return `${resourceText(resourceFieldRef, container)} (${resourceFieldRef.resource})`;
  const { key, name, optional = false } = secretKeyRef ?? configMapKeyRef ?? { key: '' };
  const source = secretKeyRef ? `in secret '${name}'` : `of config map '${name}'`;
  return `<set to the key '${key}' ${source}>\tOptional: ${optional}`;
}

/** Returns a field of a pod. Kubectl looks up these two only, and leaves the others empty. */
function fieldText({ metadata }: Pod, path: string): string {
  return path === 'metadata.name' ? metadata.name : path === 'metadata.namespace' ? (metadata.namespace ?? '') : '';
}

const one = parseQuantity('1');

/** Returns an amount of a container in units of the divisor, rounded up. */
function resourceText({ resource, divisor }: core.ResourceFieldSelector, { resources = {} }: Container): string {
  const [list = '', name = ''] = resource.split(/\.(.*)/s);
  const amounts = (resources as Readonly<Record<string, TextMap | undefined>>)[list];
  const unit = divisor === undefined || divisor === '0' ? one : parseQuantity(divisor);
  const toNumber = (quantity: Quantity) => (name === 'cpu' ? milliValue(quantity) : wholeValue(quantity));
  const value = Math.ceil(toNumber(parseQuantity(amounts?.[name] ?? '0')) / toNumber(unit));
  return value === 0 && /^limits\.(cpu|memory)$/.test(resource) ? 'node allocatable' : String(value);
}
