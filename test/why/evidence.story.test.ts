/** For an unchanged program, an answer quotes what it has called, logged and thrown, and guesses nothing. */

import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { answerLines, sentencesOf } from '../../protocol/reasons/answer-lines.ts';
import type { Cause } from '../../protocol/reasons/cause.ts';
import { all, object, patch, probe } from '../../replay/why/testing/steps.ts';
import { canTrace } from '../linux/images/has-images.ts';
import { storyAsker } from './asked-story.ts';
import { tiers } from './tiers.ts';

const rule = join(import.meta.dirname, 'programs/rule.js');
const ask = storyAsker();
const textsOf = (links: readonly Cause[] = []) => links.map(({ text }) => text);
const noRestart = [{ pods: { matching: 'app=web', restarts: 0, count: 1 } }];

describe.skipIf(!canTrace)('the account of a program', () => {
  test('has the call that got 401, and the Secret that it kept, without its value', async () => {
    const secret = (token: string) => ({ stringData: { token } });
    const story = tiers({
      scene: 'token',
      web: { env: [{ name: 'TOKEN', valueFrom: { secretKeyRef: { name: 'token', key: 'token' } } }] },
      api: {
        container: { volumeMounts: [{ name: 'token', mountPath: '/secrets' }] },
        pod: { volumes: [{ name: 'token', secret: { secretName: 'token' } }] },
      },
    });
    const answer = await ask({
      ...story,
      manifests: [object('v1', 'Secret', 'token', secret('first-password')), ...story.manifests],
      story: [{ at: '15s', ...patch('secret/token', secret('second-password')) }, { delete: all('api') }],
    });
    const lines = answerLines(answer).join('\n');
    expect(lines).not.toMatch(/by itself|first-password/);
    expect(lines).toMatch(/web-\S+ → api-\S+ +GET \/\?key=\(masked\) → 401/);
    expect(lines).toContain('| upstream said 401 to (masked)');
    expect(lines).toMatch(/web-\S+ has secret\/token in its environment, which the change at 0:15\.0 does not reach/);
  });

  test('has its exception once, and the request that led to it', async () => {
    const story = [{ at: '15s', hang: all('api'), for: '1.5s' }];
    const answer = await ask({ ...tiers({ scene: 'throw' }), story, expect: noRestart });
    expect(answer.trigger).toMatchObject([{ event: { kind: 'fault', atMs: 15_000 } }]);
    expect(sentencesOf(answer).filter((text) => text.includes('aborted due to timeout'))).toEqual([
      answer.exception?.[0]?.text,
    ]);
    expect(answer.request?.slice(0, 2)).toMatchObject([
      { depth: 0, text: expect.stringMatching(/users → web-\S+ +GET \/ → no answer/) },
      { depth: 1, text: expect.stringMatching(/web-\S+ → api-\S+ +GET /) },
    ]);
  });

  test('has the lost node of a pod that it has waited for', async () => {
    const story = [{ at: '15s', crash: { node: 'node-2' } }];
    const traffic = [{ name: 'users', to: 'http://web/', rate: '2/s', timeout: '1s', node: 'node-1' }];
    const { incidents } = await ask({ ...tiers({ scene: 'wait' }), traffic, story }, '--no-prove');
    const ofUsers = incidents.find(({ targets }) => targets.includes('web'));
    expect(ofUsers?.trigger).toMatchObject([{ event: { kind: 'fault', atMs: 15_000 } }]);
    expect(textsOf(ofUsers?.mechanism)[0]).toMatch(/^web waited for api-\S+ on node-2, which did not answer\.$/);
  });

  test.each([{ crash: all('api') }, { reset: { between: [all('api'), all('web')] } }])(
    'has the fault after which it has closed its port, and no call to a rule: %#',
    async (fault) => {
      const clients = { node: rule, count: 1, settleMs: 2000 };
      const story = [{ at: '20s', ...fault }];
      const { incidents } = await ask({ ...tiers({ scene: 'give up' }), clients, story }, '--no-prove');
      const first = incidents.find(({ targets }) => targets.includes('web'));
      expect(first?.trigger).toMatchObject([{ event: { kind: 'fault', atMs: 20_000 } }]);
      expect(textsOf(first?.mechanism).slice(0, 2)).toEqual([
        expect.stringMatching(/^The program of web-\S+ closed its port 80 at 0:20\.0, but its container kept running/),
        expect.stringMatching(/^Its connection to api-\S+ had broken just before/),
      ]);
      expect(incidents.flatMap(sentencesOf).join('\n')).not.toContain('127.0.0.1');
    },
  );

  test('has a blocked event loop, for which a longer timeout is no remedy', async () => {
    const web = { container: { livenessProbe: { ...probe('/'), initialDelaySeconds: 3 } } };
    const answer = await ask({ ...tiers({ scene: 'block', web }), traffic: [], expect: noRestart });
    expect(textsOf(answer.mechanism).at(-1)).toMatch(/^The event loop of web-\S+ was blocked for about (5\.\d|6)s/);
    expect(answer.settings.found).toEqual([]);
  });

  test('has the rule that its check has found broken after the story, with the calls of that check', async () => {
    const clients = { node: rule, count: 1, settleMs: 2000 };
    const answer = await ask({ ...tiers({}), clients, traffic: [], end: '15s', expect: [] });
    expect(answer.claims).toMatchObject([{ text: 'the rule of the clients holds' }]);
    expect(answer.request?.findLast(({ text }) => text.includes('audit'))?.text).toMatch(
      /clients → web-\S+ +GET \/audit → 200 ok/,
    );
  });
});
