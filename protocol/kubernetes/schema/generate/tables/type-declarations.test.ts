/** The schemas of OpenAPI become the types of TypeScript that mean the same, in a file for each stable API version. */

import { expect, test } from 'vitest';
import type { TypeSchemas } from '../document/openapi-document.ts';
import { typeDeclarations } from './type-declarations.ts';

const intOrString = 'io.k8s.apimachinery.pkg.util.intstr.IntOrString';
const ref = (type: string) => ({ $ref: `#/components/schemas/${type}` });
const text = { type: 'string' };
const ofKinds = (...groups: string[]) => ({
  'x-kubernetes-group-version-kind': groups.map((group) => ({ group, version: 'v1', kind: 'Thing' })),
});

function filesOf(schemas: object): Record<string, string[]> {
  const files = [...typeDeclarations(schemas as TypeSchemas)];
  return Object.fromEntries(
    files.map(([path, file]) => [path.replace('protocol/api-types/', ''), file.split('\n').slice(1).filter(Boolean)]),
  );
}

test('fields have their types, imports and comments, and only the required ones have no question mark', () => {
  const properties = {
    count: { type: 'integer', description: 'Not */ the end.' },
    ports: { type: 'array', items: ref(intOrString) },
    parts: { type: 'object', additionalProperties: ref('io.k8s.api.apps.v1.Part') },
  };
  expect(
    filesOf({
      'io.k8s.api.apps.v1.Thing': { description: 'One.\nTwo.', required: ['count'], properties },
      'io.k8s.api.apps.v1.Part': {},
      'io.k8s.api.apps.v1beta1.Thing': text,
      [intOrString]: text,
    }),
  ).toEqual({
    'apimachinery.ts': ['export type IntOrString = number | string;'],
    'apps-v1.ts': [
      "import type { IntOrString } from './apimachinery.ts';",
      'export type Part = unknown;',
      ...['/**', ' * One.', ' * Two.', ' */'],
      'export interface Thing {',
      '/** Not *\\/ the end. */',
      "'count': number;",
      "'ports'?: IntOrString[];",
      "'parts'?: { [name: string]: Part };",
      '}',
    ],
  });
});

test.each([
  [[''], "'v1'", "'Thing'"],
  [['apps'], "'apps/v1'", "'Thing'"],
  [['', 'apps'], 'string', 'string'],
])('a type in the groups %j has the apiVersion %s and the kind %s', (groups, apiVersion, kind) => {
  const files = filesOf({
    'io.k8s.api.core.v1.Thing': { ...ofKinds(...groups), properties: { apiVersion: text, kind: text } },
  });
  expect(files['core-v1.ts']?.slice(1, 3)).toEqual([`'apiVersion'?: ${apiVersion};`, `'kind'?: ${kind};`]);
});
