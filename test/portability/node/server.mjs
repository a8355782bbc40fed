/** A server that appends an entry to a file for each request. An entry needs compiled code, OpenSSL, zlib and threads. */

import { createHash, randomBytes } from 'node:crypto';
import { appendFile, open, readFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import { promisify } from 'node:util';
import { gzip } from 'node:zlib';

async function makeEntry() {
  let sum = 0;
  for (let i = 0; i < 200_000; i++) sum += Math.sin(i * Math.random());
  const packed = await promisify(gzip)(randomBytes(4096).toString('hex'));
  return `${Date.now()} ${sum} ${createHash('sha256').update(packed).digest('hex')}`;
}

async function addEntry(_request, response) {
  const entry = await makeEntry();
  await appendFile('entries', `${entry}\n`, { flush: true });
  await using folder = await open('.');
  await folder.sync();
  const lines = (await readFile('entries', 'utf8')).trimEnd().split('\n');
  // The fingerprint covers packets, but not the contents of files.
  response.end(`${entry}\n${lines.length}\n`);
}

createServer(addEntry).listen(8080);
