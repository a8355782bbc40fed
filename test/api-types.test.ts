/** The generated TypeScript types are as new as the generated table of fields. */

import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { types } from '../protocol/kubernetes/schema/openapi-fields.ts';

/** Returns each type of a file as its name and its fields, with `?` after the optional ones. */
function declaredIn(path: string): string[] {
  const declarations = readFileSync(path, 'utf8').split(/^export \w+ /m);
  return declarations.slice(1).map((text) => {
    const fields = [...text.matchAll(/^ {2}'?([\w$-]+)'?(\??):/gm)].map(([, name, mark]) => `${name}${mark}`);
    return [text.split(' ', 1)[0], ...fields.sort()].join(' ');
  });
}

/** Returns a line of the table in the same form. */
function asDeclared(line: string): string {
  const [type = '', ...texts] = line.split(' ').filter((text) => !text.startsWith('|'));
  const fields = texts.map((text) => `${text.split(/[!~:]/, 1)[0]}${/^[^:!]*!/.test(text) ? '' : '?'}`);
  return [type.split('.').at(-1), ...fields.sort()].join(' ');
}

test('each type of the table is declared with the same fields, of which the same are required', () => {
  const folder = join(import.meta.dirname, '../protocol/api-types');
  const declared = new Set(readdirSync(folder).flatMap((file) => declaredIn(join(folder, file))));
  // The table gives these unions the fields of a schema.
  const lines = types
    .trim()
    .split('\n')
    .filter((line) => !line.startsWith('JSONSchemaPropsOr'));
  expect(lines.length).toBeGreaterThan(400);
  expect(
    lines.map(asDeclared).filter((type) => !declared.has(type)),
    'run npm run generate',
  ).toEqual([]);
});
