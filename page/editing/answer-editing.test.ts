/** Tests of what the editor is told about texts. */

import { expect, test } from 'vitest';
import { answerEditing } from './answer-editing.ts';
import type { EditingRequest } from './editing-requests.ts';

function answerTo(request: EditingRequest) {
  return answerEditing(request);
}

const pod = (rest = '') =>
  `apiVersion: v1\nkind: Pod\nmetadata: { name: web, namespace: shop }\nspec:\n  containers:\n    - name: web\n      image: nginx\n${rest}`;

test('a story is checked with its files, and each mistake has its file, line and fix', () => {
  const text = 'name: a\ncluster: { nodse: 3 }\nmanifests: manifests/web.yaml\n';
  const files = { 'manifests/web.yaml': pod('      imagePullPolicy: Sometimes\n') };
  expect(answerTo({ do: 'check', story: { name: 'a.yaml', text, files } })).toMatchObject({
    mistakes: [{ file: 'a.yaml', line: 2, column: 12, what: 'there is no such field', fix: 'did you mean "nodes"?' }],
  });
  const right = text.replace('nodse', 'nodes');
  expect(answerTo({ do: 'check', story: { name: 'a.yaml', text: right, files } })).toMatchObject({
    mistakes: [{ file: 'manifests/web.yaml' }],
  });
});

test('manifests for a running cluster may use what it has', () => {
  const custom = 'apiVersion: shop.example/v1\nkind: Basket\nmetadata: { name: one }\n';
  expect(answerTo({ do: 'check', manifests: { 'web.yaml': pod(), 'one.yaml': custom, 'new.yaml': '' } })).toEqual({
    mistakes: [],
    objects: ['Pod "web"'],
  });
  expect(answerTo({ do: 'check', manifests: { 'web.yaml': pod('  restartPolice: Never\n') } })).toMatchObject({
    mistakes: [{ file: 'web.yaml', line: 8, fix: expect.stringContaining('restartPolicy') }],
  });
});

test('files are read as people save them', () => {
  const utf16 = new Uint8Array([
    0xff,
    0xfe,
    ...new Uint8Array(new Uint16Array([...'kind: Pod\r\n'].map((one) => one.charCodeAt(0))).buffer),
  ]);
  const broken = new Uint8Array([0x61, 0x0a, 0xff]);
  const story = new TextEncoder().encode('name: a\ncluster: { nodes: 3 }\n');
  expect(answerTo({ do: 'read-files', files: { 'a.yaml': utf16, 'b.yaml': story, 'c.png': broken } })).toEqual({
    files: [
      { name: 'a.yaml', text: 'kind: Pod\n', isStory: false },
      { name: 'b.yaml', text: 'name: a\ncluster: { nodes: 3 }\n', isStory: true },
    ],
    mistakes: [{ file: 'c.png', what: 'is not valid UTF-8: see line 2', fix: 'save it as UTF-8' }],
  });
});
