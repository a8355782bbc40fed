/**
 * Three servers in front of the store of `timed-server.ts`. One that starts empty after the first 20 s serves only once
 * another one has replaced it. The variable `REPLACES_FROM` is the second from which on they do that.
 */

import { defineAdapter, defineProgram, type HttpRequest, type Process } from 'troupe/actors';

const secondOf = (process: Process) => (process.now() - Date.UTC(2026, 0, 1)) / 1000;

export const server = defineProgram<object, HttpRequest>({
  initialState: () => ({}),
  onStart(process) {
    if (secondOf(process) < 20) process.writeFile('/data/member', '');
  },
  onRequest(process, request) {
    const { method, path, body } = request;
    const refuse = (why: string) => process.respond(request, { status: 503, body: why });
    if (path === '/welcome') {
      process.writeFile('/data/member', '');
      process.respond(request);
    } else if (process.readFile('/data/member') === undefined) refuse('not a member');
    else if (secondOf(process) >= 20 && secondOf(process) < Number(process.env.REPLACES_FROM)) refuse('no quorum');
    else if (path === '/replace') process.call({ url: `http://${body}/welcome` }, request);
    else process.call({ url: `http://store:8080${path}`, method, body }, request);
  },
  onResponse: (process, { status, body }, request) => process.respond(request, { status: status || 502, body }),
});

function* call(server: string, path: string, sent?: string) {
  const method = sent === undefined ? 'GET' : 'PUT';
  const { status, body } = (yield { url: `http://${server}/${path}`, method, body: sent ?? '' }) as Answer;
  if (status !== 200) throw new Error(body);
  return body;
}

interface Answer {
  readonly status: number;
  readonly body: string;
}

const register = {
  *write({ server, key, value }: { server: string; key: string; value: string }) {
    yield* call(server, key, value);
  },
  *read({ server, key }: { server: string; key: string }) {
    return (yield* call(server, key)) || undefined;
  },
};

export const plain = defineAdapter(register);

export const replacing = defineAdapter({
  ...register,
  *replaceMember({ server, member }) {
    yield* call(server, 'replace', member);
  },
});

export const misdirected = defineAdapter({
  ...register,
  *replaceMember({ server }) {
    yield* call(server, 'replace', 'nobody:8080');
  },
});
