/** The NATS servers that hosts and lab workers accept. */

import type { ServerInfo } from 'nats';
import { expect, test } from 'vitest';
import { checkServerIsClosed } from './open-server.ts';

const checkOf = (info: Partial<ServerInfo>) => () =>
  checkServerIsClosed({ info: info as ServerInfo, getServer: () => '127.0.0.1:4222' }, 'host');

test.each(['0.0.0.0', '::', '10.0.0.1'])('a server on %s that asks for no credentials is refused', (host) => {
  expect(checkOf({ host })).toThrow('asks for no credentials');
});

test.each([{ host: '127.0.0.1' }, { host: '0.0.0.0', auth_required: true }, { host: '0.0.0.0', tls_verify: true }])(
  'a server with %j is accepted',
  (info) => {
    expect(checkOf(info)).not.toThrow();
  },
);
