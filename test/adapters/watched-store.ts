/** A store of registers that keeps a log of its changes, with an adapter that deletes, watches and compacts. */

import { defineAdapter, defineProgram } from 'troupe/actors';

interface Change {
  readonly revision: number;
  readonly key: string;
  readonly value: string;
}

interface Data {
  readonly values: Record<string, string>;
  revision: number;
  oldest: number;
  log: Change[];
}

export default defineProgram<Data, never>({
  initialState: () => ({ values: {}, revision: 0, oldest: 1, log: [] }),
  onStart(process) {
    Object.assign(process.state, JSON.parse(process.readFile('/data/store') ?? '{}'));
    if (process.env.MISTAKE === 'forgets-log') process.state.log = [];
  },
  onRequest(process, request) {
    const { state } = process;
    const [, call, key = ''] = request.path.split('/');
    if (call === 'read') return process.respond(request, { body: state.values[key] ?? '' });
    if (call === 'watch') {
      const from = Number(key);
      const answer = from < state.oldest ? { oldest: state.oldest } : state.log.filter((one) => one.revision >= from);
      return process.respond(request, { body: JSON.stringify(answer) });
    }
    if (call === 'compact') {
      state.oldest = Math.max(1, state.revision - 20);
      state.log = state.log.filter(({ revision }) => revision >= state.oldest);
    } else if (call === 'write') {
      state.values[key] = request.body;
      state.log.push({ revision: ++state.revision, key, value: request.body });
    }
    process.writeFile('/data/store', JSON.stringify(state));
    // Without a sync, since a kill leaves the page cache alone. The file grows beyond 16 KiB.
    process.respond(request);
  },
});

export const adapter = defineAdapter({
  *write({ server, key, value }) {
    yield { url: `http://${server}/write/${key}`, method: 'PUT', body: value };
  },
  *delete({ server, key }) {
    yield { url: `http://${server}/write/${key}`, method: 'PUT', body: '' };
  },
  *read({ server, key }) {
    return (yield { url: `http://${server}/read/${key}` }).body;
  },
  *watch({ server, from }) {
    return JSON.parse((yield { url: `http://${server}/watch/${from}` }).body);
  },
  *maintain({ server }) {
    yield { url: `http://${server}/compact`, method: 'POST' };
  },
});
