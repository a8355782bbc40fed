/** The first story of a Compose project has the jobs, the ports and the requests that its first start has shown. */

import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { temporaryTree } from '../../cluster/testing/temporary-tree.ts';
import { captureOutput } from '../shared/testing/captured-output.ts';
import { storyFile } from './first-files.ts';
import { filesForCompose } from './story-for-compose.ts';

captureOutput();

test('a port that is not declared is found, and a service that cannot run is left out', () => {
  const at = temporaryTree({
    'compose.yaml': `services:
  web_api: { build: ., command: main.js }
  docs: { build: "https://example.com/docs.git" }`,
    'package.json': '{}',
    '.env.example': 'A=1',
    'main.js': `const http = require('http');
http.createServer((_, response) => response.end()).listen(3000);
http.createServer().listen(3001, '127.0.0.1');`,
  });
  const { files, notes, problem } = filesForCompose([at('compose.yaml')], at());
  expect(problem).toBeUndefined();
  expect(parse(files[storyFile] ?? '')).toMatchObject({
    cluster: { nodes: 2 },
    compose: { files: ['compose.yaml', 'troupe.compose.yaml'], envFile: '.env.example', without: ['docs'] },
    traffic: [{ name: 'webApi', to: 'http://web-api:3000/' }],
  });
  expect(parse(files['troupe.compose.yaml'] ?? '')).toEqual({ services: { web_api: { expose: [3000] } } });
  expect(notes.slice(0, 2)).toEqual([
    expect.stringMatching(/^there is no \.env beside .*, so .*\.env\.example takes its place$/),
    expect.stringMatching(/^docs is left out: .*is built from a URL/),
  ]);
  expect(files['rule.mjs']).toContain("const api = 'http://web-api:3000';");
});
