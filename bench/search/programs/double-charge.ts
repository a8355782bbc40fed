/** A shop charges each order once. The bug: its retry after an error has a new idempotency key. */

import { defineProgram, type HttpRequest, type Process } from 'troupe/actors';
import { countingClient, hasBug, load, partsOf, type Reply, save, sendReply, urlOf } from './shared.ts';

interface Attempt {
  readonly request: HttpRequest;
  readonly isRetry: boolean;
}

function charge(process: Process<object, Attempt>, attempt: Attempt): void {
  const key = `${partsOf(attempt.request)[1]}${attempt.isRetry && hasBug(process) ? '-retry' : ''}`;
  process.call({ url: urlOf('payments', `charge/${key}`), method: 'POST' }, attempt);
}

export const shop = defineProgram<object, Attempt>({
  initialState: () => ({}),
  onRequest: (process, request) => charge(process, { request, isRetry: false }),
  onResponse(process, { status, body }, { request, isRetry }) {
    if (status === 200 || isRetry) process.respond(request, { status: status || 503, body });
    else charge(process, { request, isRetry: true });
  },
});

export const payments = defineProgram<{ keys: string[] }, Reply>({
  initialState: () => ({ keys: [] }),
  onStart: load,
  onRequest(process, request) {
    const { keys } = process.state;
    const [, key = ''] = partsOf(request);
    if (!keys.includes(key)) keys.push(key);
    save(process, { keys });
    process.syncFiles({ request, body: String(keys.length) });
  },
  onSynced: sendReply,
});

export const client = countingClient(
  'shop',
  (charges, orders) => Number(charges) > orders && `${charges} charges for ${orders} orders`,
);
