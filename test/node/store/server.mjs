// A store of keys over HTTP. With NO_SYNC, it acknowledges writes that are only in the page cache.
import { open, readFile, rename } from 'node:fs/promises';
import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';
import { createActor, createMachine } from 'xstate';

const machine = createMachine({
  id: 'store',
  initial: 'idle',
  states: { idle: { on: { write: 'writing' } }, writing: { on: { written: 'idle' } } },
});
const store = createActor(machine).start();

async function sync(path, value) {
  const file = await open(path, value === undefined ? 'r' : 'w');
  if (value !== undefined) await file.writeFile(value);
  if (!process.env.NO_SYNC) await file.sync();
  await file.close();
}

async function write(key, value) {
  store.send({ type: 'write', key });
  await sync('/data/new', value);
  await rename('/data/new', `/data/key-${key}`);
  await sync('/data');
  store.send({ type: 'written' });
}

function read(key) {
  return readFile(`/data/key-${key}`, 'utf8').catch((error) => (error.code === 'ENOENT' ? '' : Promise.reject(error)));
}

// An earlier process may have been killed before its last sync.
let last = sync('/data');
createServer(async (request, response) => {
  const key = request.url.slice(1);
  const value = await text(request).catch(() => undefined);
  if (value === undefined) return;
  last = last.then(async () => response.end(await (request.method === 'PUT' ? write(key, value) : read(key))));
}).listen(8080, () => console.log('listening'));
