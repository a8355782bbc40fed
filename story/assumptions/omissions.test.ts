/** The scopes of the models against the API's schema and against the source, so that they cannot drift apart. */

import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { assumptionNames } from '../../protocol/assumptions.ts';
import { apiVersionOf, groupResource, resourceKinds } from '../../protocol/kubernetes/resources.ts';
import { type SchemaNode, schemaOf } from '../../protocol/kubernetes/schema/schema.ts';
import { type FieldScope, FieldValues } from '../../protocol/model-scope.ts';
import { recordResources } from './inventory.ts';
import { modelScopesOf } from './omissions.ts';

const storedKinds = resourceKinds.filter(({ verbs, storedAs }) => verbs === undefined && storedAs === undefined);
const root = join(import.meta.dirname, '../..');
const models = modelScopesOf([]).map((declare) =>
  declare({ objectsOf: () => [], containers: [], settings: {}, hasNodeGroups: true }),
);
const scopesOf = (resource: string) => models.flatMap(({ kinds }) => kinds?.[resource]?.fields ?? []);

/** All words in the code of the actors, and of the rules that they call. The validation of a field is no use of it. */
const words = new Set(
  ['actors', 'protocol/kubernetes']
    .flatMap((folder) => readdirSync(join(root, folder), { recursive: true }).map((file) => `${folder}/${file}`))
    .filter((file) => file.endsWith('.ts') && !/test|scope\.ts|\/schema\/|validation|warnings/.test(file))
    .flatMap((file) => readFileSync(join(root, file), 'utf8').match(/\w+/g) ?? []),
);

/** Returns the declared fields that the schema or the source lacks. Templates are checked as the kinds that they make. */
function findDrift(node: SchemaNode | undefined, scope: FieldScope, path: string, seen: Set<unknown>): string[] {
  if (node === undefined) return [`${path} is not in the schema`];
  if (node.items !== undefined) return findDrift(node.items, scope, path, seen);
  if (scope instanceof FieldValues || node.fields === undefined) return [];
  if (
    /^(ObjectMeta|PodTemplateSpec|PersistentVolumeClaim|JSONSchemaProps)$|Status$/.test(node.name ?? '') &&
    path.includes('/')
  )
    return [];
  if (scope === true && seen.has(node.name)) return [];
  if (scope === true) seen.add(node.name);
  const fields = scope === true ? Object.keys(node.fields).map((name) => [name, true] as const) : Object.entries(scope);
  return fields.flatMap(([name, inner]) => [
    ...(words.has(name) || inner instanceof FieldValues ? [] : [`${path}/${name} is read nowhere`]),
    ...findDrift(node.fields?.[name], inner, `${path}/${name}`, seen),
  ]);
}

test('every declared field exists, and some model names it in its code', () => {
  const drift = storedKinds.flatMap((kind) =>
    scopesOf(groupResource(kind)).flatMap((scope) =>
      findDrift(schemaOf(apiVersionOf(kind), kind.kind), scope, kind.kind, new Set()),
    ),
  );
  expect(drift).toEqual([]);
});

test('the built-in kinds without a model are known', () => {
  const resources = storedKinds.map(groupResource);
  expect(resources.filter((resource) => !recordResources.has(resource) && scopesOf(resource).length === 0)).toEqual([
    'servicecidrs.networking.k8s.io',
    'csistoragecapacities.storage.k8s.io',
    'volumeattributesclasses.storage.k8s.io',
  ]);
  const declared = models.flatMap(({ kinds = {} }) => Object.keys(kinds));
  expect(declared.filter((resource) => !resources.includes(resource))).toEqual([]);
});

test('the docs explain every name', () => {
  const page = readFileSync(join(root, 'docs/reference/assumptions.md'), 'utf8');
  const rows = page.split('\n').map((line) => line.split('|')[1] ?? '');
  expect(assumptionNames.filter((name) => !rows.some((cell) => cell.includes(`\`${name}\``)))).toEqual([]);
});
