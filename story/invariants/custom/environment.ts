/**
 * The CEL environment for expressions over a cluster: objects by the plural names of their kinds, traffic, and the
 * time.
 */

import { type CelField, type CelType, simpleType } from '../../../protocol/kubernetes/cel/cel-type.ts';
import { escapeName } from '../../../protocol/kubernetes/cel/declared-type.ts';
import {
  type CustomResourceDefinition,
  schemaOfVersion,
  storageVersion,
} from '../../../protocol/kubernetes/custom-resources/definition.ts';
import { customSchemaNode } from '../../../protocol/kubernetes/custom-resources/schema-node.ts';
import { apiVersionOf, findByAnyName, groupResource, storedKinds } from '../../../protocol/kubernetes/resources.ts';
import { type SchemaNode, schemaOf } from '../../../protocol/kubernetes/schema/schema.ts';
import type { KubernetesObject } from '../../../protocol/objects.ts';
import { apiType } from './api-value.ts';

/** A kind and its schema. */
export interface NamedKind {
  /** With its group: `deployments.apps`. */
  readonly resource: string;
  readonly schema: SchemaNode;
}

/** The names that expressions can use, with their types. */
export interface CelEnvironment {
  /** By plural: `pods`, `deployments`. */
  readonly kinds: ReadonlyMap<string, NamedKind>;
  readonly types: ReadonlyMap<string, CelType>;
}

const anything: SchemaNode = { type: 'any', goType: 'interface {}' };

const builtIn = storedKinds.map((kind): [string, NamedKind] => {
  const schema = schemaOf(apiVersionOf(kind), kind.kind) ?? anything;
  return [kind.resource, { resource: groupResource(kind), schema }];
});

/**
 * Returns the environment for a cluster with these traffic flows and the custom resources that are defined in
 * `objects`. Further `resources`, such as `widgets.example.com`, can have any field.
 */
export function celEnvironmentOf(
  flows: readonly string[],
  objects: readonly KubernetesObject[],
  hasCost = false,
  resources: readonly string[] = [],
): CelEnvironment {
  const custom = objects.filter(({ kind }) => kind === 'CustomResourceDefinition').map((crd) => customKind(crd));
  const undefinedKinds = resources
    .filter((resource) => resource.includes('.') && findByAnyName(resource) === undefined)
    .map((resource): [string, NamedKind] => [resource.slice(0, resource.indexOf('.')), { resource, schema: anything }]);
  const kinds = new Map([...undefinedKinds, ...custom, ...builtIn]);
  const types = new Map<string, CelType>([['now', simpleType('timestamp')]]);
  for (const [name, { schema }] of kinds) types.set(name, { kind: 'list', item: apiType(schema) });
  if (hasCost) types.set('cost', simpleType('double'));
  if (flows.length > 0) types.set('traffic', { kind: 'object', name: 'traffic', fields: flowFields(flows) });
  return { kinds, types };
}

function customKind(object: KubernetesObject): [string, NamedKind] {
  const crd = object as CustomResourceDefinition;
  const { names, group } = crd.spec;
  const schema = customSchemaNode(schemaOfVersion(crd, storageVersion(crd)));
  return [names.plural, { resource: `${names.plural}.${group}`, schema: { ...schema, name: names.kind } }];
}

const flowTypes = {
  requests: 'int',
  failed: 'int',
  success: 'double',
  p50: 'duration',
  p90: 'duration',
  p99: 'duration',
} as const;

const flowType: CelType = {
  kind: 'object',
  name: 'flow',
  fields: new Map(Object.entries(flowTypes).map(([name, kind]) => [name, { name, type: simpleType(kind) }])),
};

/** Escapes names that are not CEL identifiers by Kubernetes's rules: `shop-users` becomes `shop__dash__users`. */
function flowFields(flows: readonly string[]): ReadonlyMap<string, CelField> {
  return new Map(flows.map((name) => [escapeName(name) ?? name, { name, type: flowType }]));
}
