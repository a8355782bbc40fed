/** The tables hold what Kubernetes's own files say about each type. */

import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { afterAll, beforeAll, describe, expect, it, test } from 'vitest';
import { generatedFiles, root } from './generated-files.ts';
import { smallDocument, writeSmallCheckout } from './testing/small-checkout.ts';

const folder = mkdtempSync(join(tmpdir(), 'troupe-generate-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

let document: string;
let files: ReadonlyMap<string, string>;
beforeAll(() => {
  document = writeSmallCheckout(folder);
  files = generatedFiles(document);
});

/** Returns the lines of the tables in a file. */
const linesOf = (path: string) => (files.get(path) ?? '').split('`\n').join('\n').split('\n');

describe('the field table', () => {
  const path = 'protocol/kubernetes/schema/openapi-fields.ts';

  it('has the kinds of stable versions, without lists', () => {
    const kinds = linesOf(path).filter((line) => line.startsWith("  '"));
    expect(kinds).toEqual(["  'harbour.k8s.io/v1 Engine': 'harbourv1.Engine',", "  'v1 Boat': 'Boat',"]);
  });

  it('has the type and the merge rules of each field, and the default of a map key', () => {
    expect(linesOf(path)).toContain(
      'BoatSpec doors!:[Door]|key=number|merge|list=map:number,side engine:corev1.Engine labels:{string}|map=atomic sail~:string weight:quantity',
    );
    expect(linesOf(path)).toContain('Door number!:int32 side~:string|default=Port');
  });
});

it('the resources have their names, their subresources, and the version in which they are stored', () => {
  expect(linesOf('protocol/kubernetes/schema/resources.ts').filter((line) => /^\S*v1 /.test(line))).toEqual([
    'v1 Boat boats short=bo subresources=status',
    'v1 Look looks cluster verbs=create',
    'harbour.k8s.io/v1 Engine engines stored=v1',
  ]);
});

it('the message table has the place of each field, and whether it may be absent', () => {
  const lines = linesOf('protocol/kubernetes/schema/protobuf-messages.ts');
  expect(lines).toContain('Boat metadata!=1:ObjectMeta spec!=2:BoatSpec');
  expect(lines).toContain(
    'BoatSpec doors!=1:[Door] engine?=2:corev1.Engine labels=3.1:{string} sail=3.2:string weight!=4:quantity',
  );
  expect(lines).toContain('JSONSchemaPropsOrBool allows=1:boolean');
});

it('fields that Go stores by value are listed, texts and numbers are not', () => {
  const lines = linesOf('protocol/kubernetes/schema/value-fields.ts');
  expect(lines.filter((line) => /^[A-Z]/.test(line))).toEqual(['Boat spec', 'BoatSpec doors']);
});

it('the allowed values of a field are all constants of its type', () => {
  expect(linesOf('protocol/kubernetes/schema/enums.ts')).toContain(
    'io.k8s.api.core.v1.BoatSpec sail=Lateen,None,Square',
  );
});

it('the messages of OpenAPI documents have their field numbers', () => {
  expect(linesOf('protocol/kubernetes/schema/openapi-messages.ts')).toContain(
    'Document swagger=1:string tags=14:[Tag]',
  );
});

describe('the TypeScript types', () => {
  const textOf = (name: string) => files.get(`protocol/api-types/${name}.ts`);

  it('have a file for each stable version, which imports from the others', () => {
    expect(textOf('core-v1')).toContain("import type { Quantity } from './apimachinery.ts';");
    expect(textOf('harbour-v1')).toMatch(
      /interface Engine \{\s+apiVersion\?: 'harbour.k8s.io\/v1';\s+kind\?: 'Engine';/,
    );
    expect(textOf('harbour-v1beta1')).toBeUndefined();
  });

  it('say which fields are required', () => {
    expect(textOf('core-v1')).toMatch(/interface BoatSpec \{\s+doors: Door\[\];\s+engine\?: Engine;/);
  });

  it('have the descriptions as comments, which no text can end', () => {
    expect(textOf('core-v1')).toContain(
      '  /**\n   * The sail, or *\\/*.\n   *\n   * It may be absent.\n   */\n  sail?: string;',
    );
  });
});

describe('the document', () => {
  it('may be compressed, and outside of the checkout', () => {
    const compressed = join(folder, 'swagger.json.gz');
    writeFileSync(compressed, gzipSync(JSON.stringify(smallDocument)));
    expect(generatedFiles(compressed, folder)).toEqual(files);
  });

  it('needs a checkout of the same version', () => {
    const alone = join(folder, 'alone.json');
    writeFileSync(alone, JSON.stringify(smallDocument).replaceAll('core.v1.Door', 'core.v1.Gate'));
    expect(() => generatedFiles(alone)).toThrow("name a checkout of Kubernetes's sources too");
    expect(() => generatedFiles(alone, folder)).toThrow('do not declare io.k8s.api.core.v1.Gate');
    writeFileSync(alone, '{}');
    expect(() => generatedFiles(alone, folder)).toThrow('is not an OpenAPI 2.0 document');
  });
});

// CI names a checkout of Kubernetes's sources if it has one.
const { KUBERNETES_CHECKOUT } = process.env;
if (KUBERNETES_CHECKOUT !== undefined) {
  const published = generatedFiles(join(KUBERNETES_CHECKOUT, 'api/openapi-spec/swagger.json'));
  test.each([...published])('%s is up to date', (path, text) => {
    expect(readFileSync(join(root, path), 'utf8'), 'run npm run generate').toBe(text);
  });
}
