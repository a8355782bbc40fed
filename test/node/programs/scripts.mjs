// Plays generated scripts of calls, and returns what each has given.
import { once } from 'node:events';
import fs from 'node:fs';
import net from 'node:net';
import { promisify } from 'node:util';

function plain(result) {
  if (result instanceof fs.Stats) return [result.mode.toString(8), result.isFile() && result.size];
  return Buffer.isBuffer(result) ? result.toString('hex') : result;
}

/** Each call is made in one of the three forms. */
export async function files(text, folder) {
  const forms = [(name) => fs[`${name}Sync`], (name) => promisify(fs[name]), (name) => fs.promises[name]];
  const all = [];
  for (const [i, script] of JSON.parse(text).entries()) {
    fs.mkdirSync(`${folder}/${i}`);
    process.chdir(`${folder}/${i}`);
    const results = [];
    for (const [form, name, ...args] of script)
      try {
        const result = await forms[form](name)(...args);
        results.push([name, name === 'mkdir' ? null : plain(result)]);
      } catch (error) {
        results.push([name, error.code]);
      }
    all.push(results);
  }
  return all;
}

const schedulers = {
  tick: (task) => process.nextTick(task),
  promise: (task) => Promise.resolve().then(task),
  immediate: (task) => setImmediate(task),
};

/** A task is its way to be scheduled, and the tasks that it schedules. */
export async function tasks(text) {
  const all = [];
  for (const roots of JSON.parse(text)) {
    const order = [];
    await new Promise((resolve) => {
      let open = 0;
      const schedule = ([way, children], name) => {
        open++;
        schedulers[way](() => {
          order.push(name);
          for (const [i, child] of children.entries()) schedule(child, `${name}.${i}`);
          if (--open === 0) resolve();
        });
      };
      setTimeout(() => roots.map((root, i) => schedule(root, `${i}`)));
    });
    all.push(order);
  }
  return all;
}

/** The ends of a connection take turns. Each step waits until the other end has noticed it. */
export async function sockets(text) {
  const all = [];
  for (const steps of JSON.parse(text)) {
    const server = net.createServer({ allowHalfOpen: true }).listen(0, '127.0.0.1');
    await once(server, 'listening');
    const client = net.connect({ port: server.address().port, host: '127.0.0.1', allowHalfOpen: true });
    const [[accepted]] = await Promise.all([once(server, 'connection'), once(client, 'connect')]);
    const ends = [client, accepted].map((socket) => {
      const end = { socket, events: [], bytes: 0, onEvent() {} };
      socket.on('data', (data) => {
        end.bytes += data.length;
        end.onEvent();
      });
      for (const name of ['end', 'error'])
        socket.on(name, (error) => {
          end.events.push(error?.code ?? name);
          end.onEvent();
        });
      return end;
    });
    for (const [side, call, size] of steps) {
      const [own, peer] = [ends[side], ends[1 - side]];
      if (!own.socket.writable || !peer.socket.readable || peer.socket.destroyed) continue;
      const [bytes, count] = [peer.bytes + size, peer.events.length];
      await new Promise((resolve) => {
        peer.onEvent = () => (call === 'write' ? peer.bytes >= bytes : peer.events.length > count) && resolve();
        own.socket[call](...(call === 'write' ? [Buffer.alloc(size, 0xfe)] : []));
      });
    }
    all.push(ends.map(({ events, bytes, socket }) => [events, bytes, socket.bytesRead, socket.bytesWritten]));
    for (const { socket } of ends) socket.destroy();
    server.close();
  }
  return all;
}
