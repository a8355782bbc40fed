/** The fault `forget` between two programs: their open connection hangs, and a new one works. */

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { parseStory } from '../../story/parse-story.ts';
import { playStory } from '../../story/play/play-story.ts';
import { silentReporter } from '../../story/play/run-reporter.ts';
import { images, workload } from '../../story/testing/small-stories.ts';

const folder = mkdtempSync(join(tmpdir(), 'troupe-forget-'));
afterAll(() => rmSync(folder, { recursive: true }));

writeFileSync(join(folder, 'package.json'), '{ "name": "echo", "type": "module" }');
writeFileSync(
  join(folder, 'db.js'),
  `import { createServer } from 'node:net';
createServer((socket) => socket.on('error', () => {}).pipe(socket)).listen(80);`,
);
writeFileSync(
  join(folder, 'api.js'),
  `import { connect } from 'node:net';
let losses = 0;
function dial() {
  const socket = connect(80, 'db').on('error', () => {}).on('close', () => setTimeout(dial, 1000));
  socket.once('data', () => {
    console.log('answered after', losses, 'losses');
    socket.setTimeout(3000, () => socket.destroy(void losses++));
  });
  socket.on('data', () => setTimeout(() => socket.write('ping'), 500)).write('ping');
}
dial();`,
);

test('a client that gives up its forgotten connection is served again, and stays so', () => {
  const story = {
    name: 'echo',
    cluster: { nodes: 2, images: images({ db: { node: './db.js' }, api: { node: './api.js' } }) },
    manifests: [...workload('db', { kind: 'StatefulSet' }), ...workload('api', { kind: 'StatefulSet' })],
    story: [{ at: '15s', forget: { between: [{ pod: 'db-0' }, { pod: 'api-0' }] }, for: '10m' }],
    end: '40s',
    expect: [1, 2].map((losses) => ({ log: { pod: 'api-0', line: `answered after ${losses}` }, within: '1s' })),
  };
  const { verdicts } = playStory(parseStory(JSON.stringify(story), { file: 'story.yaml', folder }), silentReporter);
  expect(verdicts.map(({ holds }) => holds)).toEqual([true, false]);
});
