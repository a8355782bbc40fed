/** A mount that is read-only refuses changes of modes and owners too, even from root. */

import { expect, test } from 'vitest';
import { deployment, play } from '../../story/assumptions/testing/small-app.ts';

test.each(['chmod 700', 'chown 1000'])('%s fails only on a read-only mount', (change) => {
  const volumeMounts = [
    { name: 'a', mountPath: '/writable' },
    { name: 'b', mountPath: '/fixed', readOnly: true },
  ];
  const command = ['sh', '-c', `${change} /writable || exit 2; ${change} /fixed || exit 3; sleep 999`];
  const volumes = ['a', 'b'].map((name) => ({ name, emptyDir: {} }));
  const app = deployment('app', { image: 'busybox', command, volumeMounts }, { volumes });
  expect(play([app], { expect: [{ pods: { restarts: 0 } }], end: '25s' }).crashLogs).toMatchObject([
    { exitCode: 3, lines: [expect.stringContaining('Read-only file system')] },
  ]);
});
