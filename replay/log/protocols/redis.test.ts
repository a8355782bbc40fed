/** Each reply of Redis belongs to the command that its protocol says, and no password is shown. */

import { expect, test } from 'vitest';
import { ConnectionRecords, type Turn } from '../testing/conversations.ts';

const bulk = (text: string) => `$${text.length}\r\n${text}\r\n`;
const array = (line: string, type = '*') => `${type}${line.split(' ').length}\r\n${line.split(' ').map(bulk).join('')}`;
const ask = (...lines: string[]): Turn => ['client', lines.map((line) => array(line)).join('')];
const tell = (...texts: string[]): Turn => ['server', texts.join('')];
const callsOf = (...turns: Turn[]) => new ConnectionRecords().open().write(turns).calls();
const ok = '+OK\r\n';

test.each([
  [ok, 'OK'],
  [':-7\r\n', '-7'],
  [',1.5\r\n', '1.5'],
  ['(12345678901234567890\r\n', '12345678901234567890'],
  ['#t\r\n', 'true'],
  ['#f\r\n', 'false'],
  ['_\r\n', '(nil)'],
  ['$-1\r\n', '(nil)'],
  ['*-1\r\n', '(nil)'],
  ['$0\r\n\r\n', '""'],
  ['=6\r\ntxt:hi\r\n', '"hi"'],
  ['-ERR no\r\n', '!ERR no'],
  ['!6\r\nERR no\r\n', '!ERR no'],
  ['*0\r\n', '[]'],
  ['*2\r\n:1\r\n*1\r\n-ERR no\r\n', '[1, [ERR no]]'],
  ['*1\r\n-ERR no\r\n', '[ERR no]'],
  ['~2\r\n:1\r\n:2\r\n', '[1, 2]'],
  ['%2\r\n+a\r\n:1\r\n+b\r\n:2\r\n', '{a: 1, b: 2}'],
  ['|1\r\n+ttl\r\n:3\r\n:9\r\n', '9'],
])('the reply %j is %s', (reply, text) => {
  expect(callsOf(ask('get a', 'ping'), tell(reply, '+PONG\r\n'))).toEqual([`GET a → ${text}`, 'PING → PONG']);
});

test.each(['$3\r\nab\r\n', '$x\r\n', '*2\r\n:1\r\n', '+OK', '|1\r\n+a\r\n:1\r\n'])('%j is no whole reply', (reply) => {
  expect(callsOf(ask('get a'), tell(reply))[0]).toBe('GET a → unknown');
});

test.each([
  ['auth pw', 'AUTH (masked)'],
  ['auth app pw', 'AUTH app (masked)'],
  ['hello 3 auth app pw setname api', 'HELLO 3 auth app (masked) setname api'],
  ['migrate h 1 k 0 5 auth pw copy', 'MIGRATE h 1 k 0 5 auth (masked) copy'],
  ['migrate h 1 k 0 5 auth2 app pw', 'MIGRATE h 1 k 0 5 auth2 app (masked)'],
  ['acl setuser app on >pw <old #ab !cd ~*', 'ACL setuser app on (masked) (masked) (masked) (masked) ~*'],
  ['config set requirepass pw maxmemory 1', 'CONFIG set requirepass (masked) maxmemory 1'],
  ['config set tls-key-file-pass pw', 'CONFIG set tls-key-file-pass (masked)'],
  ['sentinel set main auth-pass pw', 'SENTINEL set main auth-pass (masked)'],
  ['set requirepass >shown', 'SET requirepass >shown'],
])('%s is shown as %s', (line, text) => {
  expect(callsOf(ask(line), tell(ok))).toEqual([`${text} → OK`]);
});

test.each<[string, Turn[], string[]]>([
  [
    'a setting that is a password is masked in its reply',
    [ask('config get *', 'hgetall a'), tell(array('masterauth pw port 1'), array('masterauth shown'))],
    ['CONFIG get * → ["masterauth", "(masked)", "port", "1"]', 'HGETALL a → ["masterauth", "shown"]'],
  ],
  [
    'commands may be typed as lines',
    [['client', 'PING\r\nset  a 1\r\n'], tell('+PONG\r\n', ok)],
    ['PING → PONG', 'SET a 1 → OK'],
  ],
  [
    'a transaction has failed if one of its commands has',
    [ask('exec', 'exec'), tell('*2\r\n:1\r\n-ERR no\r\n', '*1\r\n:1\r\n')],
    ['EXEC → ![1, ERR no]', 'EXEC → [1]'],
  ],
  [
    'CLIENT REPLY SKIP silences itself and one more command',
    [ask('client reply skip', 'get a', 'get b'), tell(':2\r\n')],
    ['CLIENT reply skip', 'GET a', 'GET b → 2'],
  ],
  [
    'CLIENT REPLY OFF lasts until ON, also over a SKIP',
    [ask('client reply off', 'client reply skip', 'get a', 'get b', 'client reply on', 'get c'), tell(ok, ':3\r\n')],
    ['CLIENT reply off', 'CLIENT reply skip', 'GET a', 'GET b', 'CLIENT reply on → OK', 'GET c → 3'],
  ],
  [
    'RESET turns replies on',
    [ask('client reply off', 'reset'), tell('+RESET\r\n')],
    ['CLIENT reply off', 'RESET → RESET'],
  ],
  [
    'a subscription has a reply for each channel, and a message is no reply while it lasts',
    [
      ask('subscribe a b'),
      tell(array('subscribe a'), array('subscribe b')),
      ask('unsubscribe', 'lrange l'),
      tell(array('message a hi')),
      tell(array('unsubscribe a'), array('unsubscribe b'), array('message x')),
    ],
    [
      'SUBSCRIBE a b → ["subscribe", "a"] ["subscribe", "b"]',
      'UNSUBSCRIBE → ["unsubscribe", "a"] ["unsubscribe", "b"]',
      'LRANGE l → ["message", "x"]',
      '→ ["message", "a", "hi"]',
    ],
  ],
  [
    'RESET ends subscriptions',
    [ask('subscribe a', 'reset', 'lrange l'), tell(array('subscribe a'), '+RESET\r\n', array('message x'))],
    ['SUBSCRIBE a → ["subscribe", "a"]', 'RESET → RESET', 'LRANGE l → ["message", "x"]'],
  ],
  [
    'in RESP 3 only a push is a message',
    [
      ask('hello 3', 'subscribe a', 'lrange l'),
      tell('%0\r\n', array('subscribe a', '>'), array('message a hi', '>'), array('message x')),
    ],
    ['HELLO 3 → {}', 'SUBSCRIBE a → ["subscribe", "a"]', 'LRANGE l → ["message", "x"]', '→ ["message", "a", "hi"]'],
  ],
  [
    'a monitor gets the commands of others',
    [ask('monitor', 'ping'), tell(ok, '+1.5 [0 lua] get\r\n', '+PONG\r\n')],
    ['MONITOR → OK', 'PING → PONG', '→ 1.5 [0 lua] get'],
  ],
  [
    'a refused MONITOR changes nothing',
    [ask('monitor', 'eval s'), tell('-NOPERM\r\n', '+1.5 [a]\r\n')],
    ['MONITOR → !NOPERM', 'EVAL s → 1.5 [a]'],
  ],
  [
    'an error before a command is not its reply',
    [tell('-ERR full\r\n'), ask('ping')],
    ['→ !ERR full', 'PING → nothing'],
  ],
  [
    'a replica gets a snapshot and then the writes',
    [
      ask('psync ? -1'),
      tell('+FULLRESYNC a 0\r\n\n\n$5\r\nREDIS', array('ping'), array('set a 1'), array('replconf getack')),
      ['client', `\n${array('replconf ack 1')}`],
    ],
    ['PSYNC ? -1 → FULLRESYNC a 0', '→ (a snapshot of its data, 9 bytes)', '→ SET a 1'],
  ],
  [
    'a snapshot without a length ends with its mark',
    [ask('psync ? -1'), tell('+FULLRESYNC a 0\r\n$EOF:xyz\r\nREDISxyz', array('del a'))],
    ['PSYNC ? -1 → FULLRESYNC a 0', '→ (a snapshot of its data, 18 bytes)', '→ DEL a'],
  ],
  [
    'a replica that continues gets no snapshot',
    [ask('psync a 7'), tell('+CONTINUE\r\n', array('del a'))],
    ['PSYNC a 7 → CONTINUE', '→ DEL a'],
  ],
])('%s', (_, turns, calls) => {
  expect(callsOf(...turns)).toEqual(calls);
});
