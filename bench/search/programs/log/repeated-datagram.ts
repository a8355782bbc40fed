/** A log that its server reaches over UDP. The bug: the store appends a datagram again when it comes twice. */

import { defineProgram, type HttpRequest, type Socket } from 'troupe/actors';
import { load, save } from '../shared.ts';

export const store = defineProgram<{ values: string[] }, { socket: Socket; text: string }>({
  initialState: () => ({ values: [] }),
  onStart(process) {
    load(process);
    process.listen(9000, 'udp');
  },
  onData(process, socket, text) {
    const { values } = process.state;
    const [id, value] = text.split(':');
    if (value && (process.env.BUG === 'repeated-datagram' || !values.includes(value))) values.push(value);
    save(process, { values });
    process.syncFiles({ socket, text: `${id}:${value ? '' : values.join(' ')}` });
  },
  onSynced: (process, { socket, text }) => process.send(socket, text),
});

export const db = defineProgram<{ waiting: Map<string, HttpRequest> }, null>({
  initialState: () => ({ waiting: new Map() }),
  onRequest(process, request) {
    const id = String(process.random());
    const socket = process.connect({ host: 'store-0.store', port: 9000, protocol: 'udp' }, null);
    process.state.waiting.set(id, request);
    process.send(socket, `${id}:${request.body}`);
  },
  onData(process, socket, text) {
    const [id = '', body = ''] = text.split(':');
    const request = process.state.waiting.get(id);
    if (request === undefined) return;
    process.state.waiting.delete(id);
    process.respond(request, { body });
    process.close(socket);
  },
});
