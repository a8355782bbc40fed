/** The addresses of a join line. */

import { expect, test } from 'vitest';
import { formatServerAddress, type JoinToken } from '../../deploy/join/join-token.ts';
import { formatJoinLine, parseJoinLine } from './join-line.ts';

const token: JoinToken = { role: 'nodes', expiresAt: 1000, authority: 'a'.repeat(43), seed: `SU${'A'.repeat(56)}` };
const addressesOf = (server: string) =>
  parseJoinLine({ server, _: [server] }, ['nodes'])?.addresses.map(formatServerAddress);

test.each([[['a:4222']], [['10.0.0.1:4222', '[fd00::2]:14222', 'c:4222']]])(
  'a line with %j is read again',
  (servers) => {
    const [, , , word = ''] = formatJoinLine(servers, token).split(' ');
    expect(addressesOf(word.replaceAll("'", ''))).toEqual(servers);
  },
);

test.each(['a:4222,', 'a:4222,b:0', ',a'])('%s is refused', (server) => {
  expect(() => addressesOf(server)).toThrow('the address must be HOST:PORT');
});
