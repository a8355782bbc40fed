/** What an inspector is told of Secrets. */

import { expect, test } from 'vitest';
import { inspectionRecorder } from './inspection-recorder.ts';

test('the value of a Secret is masked, also in a copy for an actor that has never seen the Secret', () => {
  const sent: string[] = [];
  const recorder = inspectionRecorder(['c.node.>'], { isOpen: true, send: (json) => sent.push(json) });
  const deliver = (to: string, type: string, body: object) =>
    recorder.delivered?.({ type, body, from: 'c.client.user', to } as never, to, 0, () => undefined as never);
  const object = { kind: 'Secret', metadata: { name: 'login' }, stringData: { password: 'plum-teapot' } };
  deliver('c.master.apiserver', 'object.create', { resource: 'secrets', object });
  deliver('c.node.n.runtime', 'container.create', { env: { PASSWORD: 'plum-teapot' } });
  expect(sent.join()).toContain('"PASSWORD":"(masked)"');
  expect(sent.join()).not.toContain('plum-teapot');
});
