/** A store of registers over HTTP and TCP, with its adapters. The variable MISTAKE names a bug to have. */

import { defineAdapter, defineProgram, type HttpRequest } from 'troupe/actors';

export default defineProgram<{ isStuck: boolean }, HttpRequest>({
  initialState: () => ({ isStuck: false }),
  onStart(process) {
    const { MISTAKE } = process.env;
    const isRestart = process.readFile('/data/started') !== undefined;
    process.writeFile('/data/started', '');
    process.state.isStuck = isRestart && MISTAKE === 'stuck';
    process.listen(6379, 'tcp');
    if (!isRestart || MISTAKE !== 'throws' || process.readFile('/data/thrown') !== undefined) return;
    process.writeFile('/data/thrown', '');
    throw new Error('the journal is open');
  },
  onRequest(process, request) {
    const file = `/data${request.path}`;
    if (request.method === 'GET') return process.respond(request, { body: process.readFile(file) ?? '' });
    const error = process.state.isStuck ? 'read-only' : process.writeFile(file, request.body);
    if (error !== undefined) process.respond(request, { status: 503, body: error });
    else if (process.env.MISTAKE === 'no-sync') process.respond(request);
    else process.syncFiles(request);
  },
  onSynced: (process, request) => process.respond(request),
  onData(process, socket, key) {
    if (process.env.MISTAKE === 'hangs-up' && process.random() < 0.3) process.close(socket);
    else process.send(socket, `${process.readFile(`/data/${key}`) ?? ''}\n`);
  },
});

export const adapter = defineAdapter({
  *write({ server, key, value }) {
    const { status, body } = yield { url: `http://${server}/${key}`, method: 'PUT', body: value };
    if (status !== 200) throw new Error(body);
  },
  *read({ client, server, key }) {
    if (client === 1) return (yield { url: `http://${server}/${key}` }).body;
    return (yield { address: server.replace('8080', '6379'), send: key }).body.trimEnd();
  },
});

export const halfAdapter = defineAdapter({ *maintain() {} } as never);
