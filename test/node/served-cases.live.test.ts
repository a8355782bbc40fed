/** The cases for Troupe's clients are what real processes do, on loopback. */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { connect } from 'node:net';
import { createInterface } from 'node:readline';
import { expect, onTestFinished, test } from 'vitest';
import { reservePort } from '../../engine/nats/testing/reserved-port.ts';
import { killedWithUnreadData, servedCases, servedScript } from './served-cases.ts';

async function startServer() {
  const port = await reservePort();
  const server = spawn(process.execPath, [servedScript, 'serve', '127.0.0.1', `${port}`]);
  onTestFinished(() => void server.kill('SIGKILL'));
  await once(server.stdout, 'data');
  return { server, port };
}

test.each(Object.entries(servedCases))('%s', async (_, { path, last, lines: expected }) => {
  const { server, port } = await startServer();
  const socket = connect(port, '127.0.0.1').on('error', () => {});
  if (path !== '') socket.write(`GET ${path} HTTP/1.1\r\nHost: server\r\n\r\n`);
  const lines: string[] = [];
  for await (const line of createInterface(server.stdout)) {
    lines.push(line);
    if (line === (path === '' ? 'connection' : `GET ${path}`)) socket[last]();
    if (lines.length === expected.length) break;
  }
  expect(lines).toEqual(expected);
});

test('a server that is killed with unread data', async () => {
  const { server, port } = await startServer();
  const socket = connect(port, '127.0.0.1');
  await once(server.stdout, 'data');
  server.kill('SIGSTOP');
  socket.write('ping', () => server.kill('SIGKILL'));
  expect(await once(socket.resume(), 'error')).toMatchObject([{ code: killedWithUnreadData }]);
});
