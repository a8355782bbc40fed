/** The calls in the bytes of a connection: what the encoders of real clients write is read back, however it is cut. */

import * as fc from 'fast-check';
import { Command } from 'ioredis';
import { serialize } from 'pg-protocol';
import { describe, expect, test } from 'vitest';
import { ConnectionRecords, callsAtAnyCut, packetSizes, type Turn } from './testing/conversations.ts';

const word = fc.stringMatching(/^[a-z0-9é€]{1,12}$/);
const redisCommand = (name: string, ...args: string[]) => Buffer.from(new Command(name, args).toWritable({}));
const callsOf = (turns: readonly Turn[], sizes?: readonly number[]) =>
  new ConnectionRecords().open().write(turns, sizes).calls();

function postgresMessage(type: string, fields = ''): Buffer {
  const message = Buffer.from(`${type}0000${fields}`);
  message.writeUInt32BE(message.length - 1, 1);
  return message;
}
const ready = postgresMessage('Z', 'I');
const postgresLogin: Turn[] = [
  ['client', serialize.startup({ user: 'app', database: 'shop' })],
  ['server', postgresMessage('R', '\0\0\0\x03')],
  ['client', serialize.password('hunter2')],
  ['server', Buffer.concat([postgresMessage('R', '\0\0\0\0'), ready])],
];
const loggedIn = 'log in as app to shop → ready';
const bound = (text: string, values: string[]) => [
  serialize.parse({ text }),
  serialize.bind({ values }),
  serialize.execute(),
];

describe('at any cut', () => {
  test('pipelined commands of Redis have their own replies', async () => {
    const property = fc.property(fc.array(fc.tuple(word, word), { minLength: 1 }), packetSizes, (pairs, sizes) => {
      const commands = Buffer.concat(pairs.map(([key]) => redisCommand('get', key)));
      const replies = pairs.map(([, value]) => `$${Buffer.byteLength(value)}\r\n${value}\r\n`).join('');
      const turns: Turn[] = [
        ['client', commands],
        ['server', replies],
      ];
      expect(callsOf(turns, sizes)).toEqual(pairs.map(([key, value]) => `GET ${key} → "${value}"`));
    });
    await fc.assert(property);
  });

  test('an error in a pipeline of PostgreSQL belongs to its statement, and skips the rest', async () => {
    const values = fc.array(word, { minLength: 1, maxLength: 6 });
    const property = fc.property(values, fc.nat(7), packetSizes, (all, failing, sizes) => {
      const done = [postgresMessage('1'), postgresMessage('2'), postgresMessage('C', 'INSERT 0 1\0')];
      const failed = [postgresMessage('1'), postgresMessage('E', 'SERROR\0C22P02\0Mbad\0\0')];
      const turns: Turn[] = [
        ['client', Buffer.concat([...all.flatMap((value) => bound('insert $1', [value])), serialize.sync()])],
        [
          'server',
          Buffer.concat([...all.flatMap((_, i) => (i < failing ? done : i === failing ? failed : [])), ready]),
        ],
      ];
      const endOf = (i: number) =>
        i < failing ? '→ INSERT 0 1' : i === failing ? '→ !ERROR 22P02: bad' : '(skipped after an error)';
      const expected = all.map((value, i) => `insert $1 [${value}] ${endOf(i)}`);
      expect(callsOf([...postgresLogin, ...turns], sizes)).toEqual([loggedIn, ...expected]);
    });
    await fc.assert(property);
  });

  test('pipelined requests of HTTP have their own responses', async () => {
    const call = fc.tuple(fc.constantFrom('length', 'chunks', 'head', 'unchanged', 'continue'), word);
    const property = fc.property(fc.array(call, { minLength: 1, maxLength: 5 }), packetSizes, (calls, sizes) => {
      const sized = (body: string) => `Content-Length: ${Buffer.byteLength(body)}\r\n\r\n`;
      const requests = calls.map(([form, body]) =>
        form === 'head' ? 'HEAD / HTTP/1.1\r\n\r\n' : `PUT / HTTP/1.1\r\nCookie: hunter2\r\n${sized(body)}${body}`,
      );
      const responses = calls.map(([form, body]) => {
        const chunk = `${Buffer.byteLength(body).toString(16)}\r\n${body}\r\n`;
        if (form === 'chunks') return `HTTP/1.1 500 No\r\nTransfer-Encoding: chunked\r\n\r\n${chunk}0\r\n\r\n`;
        if (form === 'unchanged') return `HTTP/1.1 304 Same\r\n${sized(body)}`;
        const head = `${form === 'continue' ? 'HTTP/1.1 100 Continue\r\n\r\n' : ''}HTTP/1.1 200 OK\r\n${sized(body)}`;
        return form === 'head' ? head : head + body;
      });
      const expected = calls.map(([form, body]) => {
        const answer = form === 'chunks' ? `!500 ${body}` : form === 'unchanged' ? '304' : `200 ${body}`;
        return form === 'head' ? 'HEAD / → 200' : `PUT / ${body} → ${answer}`;
      });
      const turns: Turn[] = [
        ['client', requests.join('')],
        ['server', responses.join('')],
      ];
      expect(callsOf(turns, sizes)).toEqual(expected);
    });
    await fc.assert(property);
  });

  test('a Secret is masked before its value is cut, and also in bytes of no known protocol', async () => {
    const options = { hide: (text: string) => text.replaceAll('hunter2', '(masked)'), lengthMax: 12 };
    const turns: Turn[] = [['client', redisCommand('set', 'k', '12345678hunter2 and more')]];
    expect(await callsAtAnyCut(turns, options)).toEqual(['SET k 12345678(mas… (24 bytes) → nothing']);
    for (let size = 7; size < 20; size++) {
      const calls = new ConnectionRecords().open().write([['client', '<key hunter2 />']], [size]);
      expect(calls.calls({ hide: options.hide }).join('')).toBe('<key (masked) />');
    }
  });
});

describe('what cannot be followed', () => {
  const get = redisCommand('get', 'a');

  test('is shown as bytes, and gives no call an answer', () => {
    const turns: Turn[] = [
      ['client', Buffer.concat([get, get])],
      ['server', '?\x01\r\n+OK\r\n'],
    ];
    expect(callsOf(turns)).toEqual(['GET a → unknown', 'GET a → unknown', '→ ?\\x01\\r\\n+OK\\r\\n']);
  });

  test('includes what follows missing records', () => {
    const records = new ConnectionRecords().open().write([['client', get]]);
    records.loseRecords().write([['server', '+OK\r\n']]);
    expect(records.calls()).toEqual(['GET a → unknown', '→ +OK\\r\\n']);
  });

  test('includes a connection whose server has not been recorded for a while', () => {
    const records = new ConnectionRecords().open().write([
      ['client', Buffer.concat([get, get])],
      ['server', '+first\r\n'],
    ]);
    records.records.splice(-2, 1);
    records.write([['server', '+second\r\n']]);
    expect(records.calls().filter((call) => call.startsWith('GET'))).toEqual(['GET a → unknown', 'GET a → unknown']);
  });

  test.each([
    redisCommand('auth', 'app', 'hunter2'),
    redisCommand('hello', '3', 'AUTH', 'app', 'hunter2'),
    Buffer.from('GET / HTTP/1.1\r\nAuthorization: Bearer hunter2\r\n\r\n'),
    Buffer.from('CONNECT {"user":"app","pass":"hunter2"}\r\n'),
    Buffer.concat([serialize.startup({ user: 'app' }), serialize.password('hunter2')]),
  ])('has no password of a handshake: %#', (bytes) => {
    const withoutStart = new ConnectionRecords().write([['client', bytes]]).calls();
    const cutOff = Array.from(bytes, (_, end) => callsOf([['client', bytes.subarray(0, end + 1)]]));
    expect([withoutStart, ...cutOff].flat().join('\n')).not.toContain('hun');
  });

  test('never stops the reader', async () => {
    const openings: Turn[][] = [
      postgresLogin,
      [['client', get]],
      [['client', 'GET / HTTP/1.1\r\n\r\n']],
      [['server', 'INFO {}\r\n']],
    ];
    const message = fc.tuple(
      fc.constantFrom(...'QPBDESCAtZN12'),
      fc.string({ unit: fc.constantFrom(...'\0\x01\x02a') }),
    );
    const bytes = fc.oneof(
      fc.uint8Array({ maxLength: 12 }),
      message.map(([type, fields]) => postgresMessage(type, fields)),
      fc.constantFrom('*2\r\n', '$3\r\n', '>1\r\n', 'MSG a 1 2\r\n', 'HTTP/1.1 200 OK\r\n', '\r\n'),
    );
    const turns = fc.array(fc.tuple(fc.constantFrom('client', 'server'), bytes), { maxLength: 8 });
    const property = fc.property(fc.constantFrom(...openings), turns, (opening, rest) => {
      // biome-ignore lint/suspicious/noControlCharactersInRegex: a line must have none.
      expect(callsOf([...opening, ...rest]).join('')).not.toMatch(/[\0-\x1f]/);
    });
    await fc.assert(property, { numRuns: 1000 });
  });
});

test('an error that PostgreSQL has sent before a statement came is not its answer', async () => {
  const turns: Turn[] = [
    ['server', postgresMessage('E', 'SFATAL\0C57P01\0Mterminating\0\0')],
    ['client', serialize.query('select 1')],
  ];
  expect(await callsAtAnyCut([...postgresLogin, ...turns])).toEqual([
    loggedIn,
    '→ !FATAL 57P01: terminating',
    'select 1 → nothing',
  ]);
});

test('of TLS only the size is shown', () => {
  const turns: Turn[] = [
    ['client', serialize.requestSsl()],
    ['server', 'S'],
    ['client', Buffer.from([22, 3, 1, 0, 2, 65, 66])],
  ];
  expect(callsOf(turns)).toEqual(['(7 bytes, encrypted with TLS)']);
});

test('of HTTP/2 only the bodies are shown', async () => {
  const frame = (type: number, text: string) =>
    Buffer.from([0, 0, text.length, type, 0, 0, 0, 0, 1, ...Buffer.from(text)]);
  const turns: Turn[] = [
    ['client', Buffer.concat([Buffer.from('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n'), frame(1, 'hunter2'), frame(0, 'ask')])],
    ['server', frame(0, 'tell')],
  ];
  expect(await callsAtAnyCut(turns)).toEqual(['HTTP/2 data ask', '→ HTTP/2 data tell']);
});
