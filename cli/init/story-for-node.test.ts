/** The first story and the manifests of a Node.js program claim what it has done at its first start. */

import { expect, test } from 'vitest';
import { parse, parseAllDocuments } from 'yaml';
import { temporaryTree } from '../../cluster/testing/temporary-tree.ts';
import { storyFile } from './first-files.ts';
import { filesForNode } from './story-for-node.ts';

/** It serves HTTP, for four seconds with 503, has a second port that only listens, and calls a database that is not there. */
const server = `
const [http, net] = ['http', 'net'].map(require);
let asked = 0;
http.createServer((_, response) => response.writeHead(++asked <= 8 ? 503 : 200).end()).listen(process.env.PORT);
net.createServer((socket) => socket.resume()).listen(9000);
net.connect(5432, '127.0.0.1').on('error', () => {});`;

test('a server gets a Service, a probe and traffic for each of its ports', () => {
  const at = temporaryTree({ 'package.json': '{ "name": "@shop/Web_API" }', 'main.js': server, '.env': 'PORT=3000' });
  const start = { script: at('main.js'), args: ['--quiet'], env: { on: '1' } };
  const { files, notes } = filesForNode(start, { port: undefined, line: 'done' }, at());
  const [service, deployment] = parseAllDocuments(files['manifests.yaml'] ?? '', { version: '1.1' }).map((one) =>
    one.toJS(),
  );
  expect(notes).toEqual([
    'it could not reach 127.0.0.1:5432 (ECONNREFUSED): add what it needs to manifests.yaml',
    'GET / is no test of port 9000, so the story only connects to it',
  ]);
  expect(service.spec).toMatchObject({ selector: { app: 'web-api' }, ports: [{ port: 3000 }, { port: 9000 }] });
  expect(deployment.spec.template.spec.containers).toEqual([
    {
      name: 'web-api',
      image: 'example.com/web-api',
      command: ['node', 'main.js', '--quiet'],
      envFrom: [{ secretRef: { name: 'web-api' } }],
      env: Object.entries({ NODE_ENV: 'production', HOST: '0.0.0.0', on: '1' }).map(([name, value]) => ({
        name,
        value,
      })),
      ports: [{ containerPort: 3000 }, { containerPort: 9000 }],
      readinessProbe: { tcpSocket: { port: 3000 }, periodSeconds: 2, initialDelaySeconds: 9 },
    },
  ]);
  expect(parse(files[storyFile] ?? '')).toMatchObject({
    name: 'web-api starts and keeps serving',
    cluster: { images: [{ image: 'example.com/web-api', workload: { node: './main.js' } }] },
    secrets: { 'web-api': ['.env'] },
    traffic: [
      { name: 'clients', to: 'http://web-api:3000/' },
      { name: 'clients9000', to: 'tcp://web-api:9000' },
    ],
    always: [{ during: 'before' }, { cel: 'traffic.clients9000.requests == 0 || traffic.clients9000.failed == 0' }],
    end: '2m20s',
    expect: [
      { pods: { matching: 'app=web-api', ready: true, count: 1 } },
      { panics: { count: 0 } },
      { stable: '2m' },
      { traffic: { of: 'clients', success: '>= 100%' }, say: 'port 3000 answers every request, and none with 5xx' },
      { say: 'port 9000 accepts every connection' },
      { log: { line: 'done' } },
    ],
  });
  expect(files['rule.mjs']).toContain("const api = 'http://web-api:3000';");
});
