import { expect, test } from 'vitest';
import { Engine } from '../../engine/engine.ts';
import type { ExternalActorHandler } from '../../engine/external-actor.ts';
import { failure } from '../../protocol/kubernetes/status.ts';
import type { RequestRefused, RequestSucceeded } from '../../protocol/messages/api.ts';
import { ApiClient } from './api-client.ts';
import { passTimeOf } from './pass-time.ts';

/** Creates a user, and an API server that the test plays. */
function createClient(server: ExternalActorHandler) {
  const engine = new Engine({ seed: 1, definitions: [] });
  engine.addExternalActor('api', server);
  return { engine, conversation: new ApiClient(engine.addExternalActor('user'), 'api', 5_000, passTimeOf(engine)) };
}

const object = { apiVersion: 'v1', kind: 'Pod', metadata: { name: 'a' } };

test('a request is repeated when the server asks for it', () => {
  let refusals = 2;
  const { engine, conversation } = createClient((message, externalActor) => {
    if (refusals-- > 0)
      externalActor.reply<RequestRefused>(message, 'request.refused', { status: failure.tooManyRequests(3) });
    else externalActor.reply<RequestSucceeded>(message, 'request.succeeded', { code: 200, object });
  });
  const from = engine.now();
  expect(conversation.request('object.get', {})).toMatchObject({ type: 'request.succeeded' });
  expect(Math.floor((engine.now() - from) / 1000)).toBe(6);
});

test('after ten retries the refusal is returned', () => {
  let requests = 0;
  const { conversation } = createClient((message, externalActor) => {
    requests++;
    externalActor.reply<RequestRefused>(message, 'request.refused', { status: failure.tooManyRequests(1) });
  });
  expect(conversation.request('object.get', {})).toMatchObject({ body: { status: { code: 429 } } });
  expect(requests).toBe(11);
});

test.each([
  ['that names no time', failure.serviceUnavailable('starting')],
  ['that is final, though it names a time', failure.generateNameConflict('pods', 'a-x7x2p', 1)],
])('a refusal %s is returned at once', (_, status) => {
  let requests = 0;
  const { conversation } = createClient((message, externalActor) => {
    requests++;
    externalActor.reply<RequestRefused>(message, 'request.refused', { status });
  });
  expect(conversation.request('object.get', {})).toMatchObject({ body: { status: { code: status.code } } });
  expect(requests).toBe(1);
});

test('a server that does not answer is waited for no longer than the timeout', () => {
  const { engine, conversation } = createClient(() => undefined);
  const from = engine.now();
  expect(() => conversation.request('object.get', {})).toThrow(
    'Unable to connect to the server: net/http: request canceled (Client.Timeout exceeded while awaiting headers)',
  );
  expect(engine.now() - from).toBe(5_000);
});
