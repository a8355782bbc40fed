/** A run says that nothing calls a Service only if no program has done so. */

import { expect, test } from 'vitest';
import { deployment, itemsOf, play, service } from '../../story/assumptions/testing/small-app.ts';
import { mainScript } from './pods.ts';

test.each([
  ['by its name', 'scores', {}],
  ['by its address', 'SCORES_SERVICE_HOST', {}],
  ['that is headless', 'scores', { clusterIP: 'None' }],
])('a Node.js program calls a Service %s', (_, host, spec) => {
  const board = deployment('board', { image: 'program', args: ['network', 'callsService', host] });
  const servers = [service('scores', spec), deployment('scores'), service('unused'), deployment('unused')];
  const outcome = play(servers, {
    cluster: { images: [{ image: 'program', workload: { node: mainScript } }] },
    story: [{ when: { ready: 'all' }, apply: [board] }],
    end: '15s',
  });
  expect(itemsOf(outcome).filter((item) => item.startsWith('uncalled'))).toEqual(['uncalled-services:unused']);
});
