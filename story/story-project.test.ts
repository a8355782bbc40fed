/** A story gets Secrets, services and clients from the user's project, and a trace needs none of its files. */

import { expect, test } from 'vitest';
import { disk } from '../cluster/files/disk.ts';
import { temporaryTree } from '../cluster/testing/temporary-tree.ts';
import type { Story } from './format/story.ts';
import type { StoryPlace } from './story-place.ts';
import { readProject } from './story-project.ts';
import { YamlSource } from './yaml-source.ts';

const files = {
  'compose.yaml': 'services: { db: { image: db, privileged: true } }',
  '.env': 'A=1',
  'b.env': 'A=2\nB=2',
};
const cluster = { images: [{ image: 'db:latest', workload: {} }] };

function read(fields: Partial<Story>, folder: string, rendered = new Map<string, string>()) {
  const story = { name: 'a', ...fields };
  const place = { folder, files: Object.assign(Object.create(disk), { rendered }) } as StoryPlace;
  const { before, after, ...rest } = readProject(
    new YamlSource('a.yaml', JSON.stringify(story)),
    story,
    cluster,
    place,
  );
  return { before: before.map(({ value }) => value), after: after.map(({ value }) => value), ...rest };
}

const secret = (name: string, stringData: object) => ({ kind: 'Secret', metadata: { name }, stringData });

test('a story without a project gets nothing', () => {
  expect(read({}, '')).toEqual({ before: [], after: [], images: [], omissions: [] });
});

test('the clients start last, once, with all variables of the project', () => {
  const at = temporaryTree(files);
  const clients = { node: 'rule.mjs', count: 2 };
  expect(read({ compose: 'compose.yaml', secrets: { keys: ['.env', at('b.env')] }, clients }, at())).toMatchObject({
    before: [
      secret('keys', { A: '2', B: '2' }),
      secret('clients', { A: '1' }),
      { kind: 'Service' },
      { kind: 'Deployment' },
    ],
    after: [
      {
        metadata: { name: 'clients', annotations: { 'troupe/starts-after': 'all' } },
        spec: {
          restartPolicy: 'Never',
          enableServiceLinks: false,
          containers: [
            {
              envFrom: ['keys', 'clients'].map((name) => ({ secretRef: { name } })),
              startupProbe: { httpGet: { path: '/ready', port: 7070 } },
            },
          ],
        },
      },
    ],
    images: [{ workload: { node: at('rule.mjs'), clients: { count: 2 } } }],
    omissions: [{ name: 'compose', text: 'db runs without its "privileged"' }],
  });
});

test('without clients, the variables of the project are in no Secret', () => {
  expect(read({ compose: 'compose.yaml' }, temporaryTree(files)()).before).toMatchObject([
    { kind: 'Service' },
    { kind: 'Deployment' },
  ]);
});

test('what was made of a file is kept, and is used in place of that file', () => {
  const at = temporaryTree(files);
  const rendered = new Map<string, string>();
  read({ secrets: { keys: '.env' } }, at(), rendered);
  for (const [key, text] of rendered) rendered.set(key, text.replace('1', 'kept'));
  expect(read({ secrets: { keys: '.env' } }, at(), rendered).before).toMatchObject([secret('keys', { A: 'kept' })]);
});
