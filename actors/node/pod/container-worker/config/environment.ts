/**
 * The environment of a container: its own variables, those of ConfigMaps, Secrets and files, and those of the Services.
 */

import { ownField, setField } from '../../../../../protocol/copy-object.ts';
import { textOf } from '../../../../../protocol/files/pages.ts';
import type { StoredVolumes } from '../../../../../protocol/messages/container.ts';
import type { WorkerContext } from '../../../../../protocol/messages/pod-worker.ts';
import type { Container, EnvVar, Pod } from '../../../../../protocol/objects.ts';
import { podField, resourceField } from '../../volumes/downward.ts';
import { entriesOf, type FetchedSources, findSource, type SourceRef } from '../../volumes/sources.ts';
import { expandVariables } from './expansion.ts';

/** The facts that an environment is made from. */
export interface EnvironmentFacts {
  pod: Pod;
  container: Container;
  place: WorkerContext;
  podIP: string;
  services: Readonly<Record<string, string>>;
  sources: FetchedSources;
  /** The files in the pod's own volumes, if a variable is in one of them. */
  files: StoredVolumes;
}

/** The variables, or the reason why the container cannot be configured (`CreateContainerConfigError`). */
export type Environment = { variables: Readonly<Record<string, string>> } | { error: string };

/** Builds a container's environment. `env` overrides `envFrom`, and both override the Services' variables. */
export function makeEnvironment(facts: EnvironmentFacts): Environment {
  const { container, services } = facts;
  if (container.env === undefined && container.envFrom === undefined) return { variables: services };
  const variables: Record<string, string> = {};
  const failure = addEnvFrom(variables, facts) ?? addEnv(variables, facts);
  if (failure !== undefined) return { error: failure };
  return { variables: { ...services, ...variables } };
}

function addEnvFrom(variables: Record<string, string>, { container, sources }: EnvironmentFacts): string | undefined {
  for (const { configMapRef, secretRef, prefix = '' } of container.envFrom ?? []) {
    const named = configMapRef ?? secretRef;
    if (!named?.name) continue;
    const ref: SourceRef = { resource: configMapRef ? 'configmaps' : 'secrets', name: named.name };
    const object = findSource(sources, ref, named.optional);
    if (object === undefined) continue;
    if (typeof object === 'string') return object;
    for (const [key, value] of Object.entries(entriesOf(ref, object))) setField(variables, prefix + key, value);
  }
  return undefined;
}

function addEnv(variables: Record<string, string>, facts: EnvironmentFacts): string | undefined {
  for (const variable of facts.container.env ?? []) {
    if (variable.valueFrom === undefined || variable.valueFrom === null) {
      const { value = '' } = variable;
      // References see the variables defined before them, and the Services' variables.
      setField(
        variables,
        variable.name,
        value.includes('$') ? expandVariables(value, { ...facts.services, ...variables }) : value,
      );
      continue;
    }
    const read = readValue(variable.valueFrom, facts);
    if ('error' in read) return read.error;
    if (read.value !== undefined) setField(variables, variable.name, read.value);
  }
  return undefined;
}

type ReadResult = { value: string | undefined } | { error: string };

function readValue(from: NonNullable<EnvVar['valueFrom']>, facts: EnvironmentFacts): ReadResult {
  if (from.fieldRef) {
    const value = podField(facts.pod, from.fieldRef.fieldPath, facts.place, facts.podIP);
    return value === undefined ? { error: `unsupported fieldPath: ${from.fieldRef.fieldPath}` } : { value };
  }
  if (from.resourceFieldRef) {
    const { containerName, resource, divisor } = from.resourceFieldRef;
    const all = [...facts.pod.spec.containers, ...(facts.pod.spec.initContainers ?? [])];
    const container = containerName ? all.find(({ name }) => name === containerName) : facts.container;
    if (container === undefined) return { error: `container ${containerName} not found` };
    const value = resourceField(facts.pod, container, resource, divisor, facts.place.allocatable);
    return value === undefined ? { error: `unsupported container resource : ${resource}` } : { value };
  }
  return from.fileKeyRef === undefined ? readKey(from, facts) : readFileKey(from.fileKeyRef, facts);
}

function readFileKey(
  ref: NonNullable<NonNullable<EnvVar['valueFrom']>['fileKeyRef']>,
  facts: EnvironmentFacts,
): ReadResult {
  const { volumeName, path, key, optional } = ref;
  const value = readVariable(textOf(ownField(ownField(facts.files, volumeName), path)), key);
  // Only the key can be optional, and not the file.
  if (value === undefined) return { error: "couldn't parse env file" };
  if (value !== '') return { value };
  const folder = `/var/lib/kubelet/pods/${facts.pod.metadata.uid}/volumes/kubernetes.io~empty-dir/${volumeName}`;
  const error = `environment variable key "${key}" not found in file "${folder}/${path}"`;
  return optional ? { value: undefined } : { error };
}

function readKey(from: NonNullable<EnvVar['valueFrom']>, { pod, sources }: EnvironmentFacts): ReadResult {
  const selector = from.configMapKeyRef ?? from.secretKeyRef;
  if (selector === undefined) return { value: undefined };
  const ref: SourceRef = { resource: from.configMapKeyRef ? 'configmaps' : 'secrets', name: selector.name ?? '' };
  const object = findSource(sources, ref, selector.optional);
  if (object === undefined) return { value: undefined };
  if (typeof object === 'string') return { error: object };
  const value = ownField(entriesOf(ref, object), selector.key);
  if (value !== undefined || selector.optional) return { value };
  const kind = from.configMapKeyRef ? 'ConfigMap' : 'Secret';
  return { error: `couldn't find key ${selector.key} in ${kind} ${pod.metadata.namespace}/${ref.name}` };
}

/** A line of a file for `fileKeyRef`, a strict subset of POSIX shell syntax: `NAME=`, then a value in single quotes that can span lines, or nothing that counts; then a comment. */
const assignment = /[ \t]*([^\s=#](?:[^=\n]*[^\s=])?)=(?:'([^']*)'[ \t]*(?:#.*)?|[ \t].*)(?:\n|$)/y;
const blankOrComment = /[ \t]*(?:#.*)?(?:\n|$)/y;

/**
 * Returns the value of a variable, empty if the file does not have it, or undefined if there is no such file or it is
 * malformed up to there (kubelet's `ParseEnv`).
 */
export function readVariable(text: string | undefined, name: string): string | undefined {
  if (text === undefined) return undefined;
  for (let at = 0; at < text.length;) {
    blankOrComment.lastIndex = at;
    assignment.lastIndex = at;
    const line = blankOrComment.exec(text) ?? assignment.exec(text);
    if (line === null) return undefined;
    if (line[1] === name) return line[2] ?? '';
    at += line[0].length;
  }
  return '';
}
