/** The statements of a PostgreSQL session get the results that its protocol gives them. */

import { serialize } from 'pg-protocol';
import { expect, test } from 'vitest';
import { ConnectionRecords, type Turn } from '../testing/conversations.ts';

function message(type: string, fields = ''): Buffer {
  const bytes = Buffer.from(`${type}0000${fields}`, 'latin1');
  bytes.writeUInt32BE(bytes.length - 1, 1);
  return bytes;
}
const int16 = (value: number) => String.fromCharCode(value >> 8, value & 255);
const int32 = (value: number) => int16(value >>> 16) + int16(value & 0xffff);
const row = (...values: (string | null)[]) =>
  message(
    'D',
    int16(values.length) + values.map((one) => (one === null ? int32(-1) : int32(one.length) + one)).join(''),
  );
const tag = (text: string) => message('C', `${text}\0`);
const error = (code: string, more = '') => message('E', `SERROR\0C${code}\0Mno\0${more}\0`);
const ready = message('Z', 'I');
const parsed = message('1');
const bound = message('2');
const columns = message('T', int16(0));

const ask = (...parts: Buffer[]): Turn => ['client', Buffer.concat(parts)];
const tell = (...parts: Buffer[]): Turn => ['server', Buffer.concat(parts)];
const { query, parse, bind, execute, sync, startup } = serialize;
const welcome = tell(message('R', int32(0)), message('S', 'a\0b\0'), message('K', '12345678'), ready);
const login = [ask(startup({ user: 'app' })), welcome];
const recordsOf = (turns: readonly Turn[]) => new ConnectionRecords().open().write(turns);
const callsAfterLogin = (...turns: Turn[]) =>
  recordsOf([...login, ...turns])
    .calls()
    .slice(1);

test.each<[Turn[], string[]]>([
  [login, ['log in as app to app → ready']],
  [[ask(serialize.requestSsl()), ['server', 'N'], ...login], ['log in as app to app → ready']],
  [[ask(serialize.requestSsl())], ['ask for encryption → nothing']],
  [[ask(startup({ user: 'app', replication: 'true' })), welcome], ['log in as app for replication → ready']],
  [[ask(startup({ user: 'a', database: 'b' })), tell(error('28P01'))], ['log in as a to b → !ERROR 28P01: no']],
  [[ask(serialize.cancel(1, 2))], ['cancel the running statement of another connection']],
])('the start of a session: %#', (turns, calls) => {
  expect(recordsOf(turns).calls()).toEqual(calls);
});

test.each<[string, Buffer[], string]>([
  [
    'select',
    [columns, row('1', null), row('NULL', 'a,b'), tag('SELECT 2')],
    'select → SELECT 2 (1, NULL) ("NULL", "a,b")',
  ],
  ['a; b', [columns, row('1'), tag('SELECT 1'), tag('UPDATE 0')], 'a; b → SELECT 1 (1); UPDATE 0'],
  ['a; b', [tag('BEGIN'), error('23505', 'Dtaken\0')], 'a; b → !BEGIN; ERROR 23505: no (taken)'],
  ['', [message('I')], '(an empty statement) → done'],
  ["alter role a password 'x''y' login", [tag('ALTER')], "alter role a password '(masked)' login → ALTER"],
  ["connection 'password=x host=a'", [tag('CREATE')], "connection 'password=(masked) host=a' → CREATE"],
  ['copy', [message('H'), message('d', 'a'), message('c'), tag('COPY 1')], 'copy → COPY 1'],
])('the simple query "%s": %#', (sql, answers, call) => {
  expect(callsAfterLogin(ask(query(sql)), tell(...answers, ready))).toEqual([call]);
});

test.each([
  [16, '\x01', 'true'],
  [16, '\0', 'false'],
  [21, int16(0xfffe), '-2'],
  [23, int32(70_000), '70000'],
  [20, int32(1) + int32(0), '4294967296'],
  [701, `\x3f\xf8${'\0'.repeat(6)}`, '1.5'],
  [17, 'abcd', 'abcd'],
])('a binary parameter of type %i', (type, bytes, text) => {
  const values = [Buffer.from(bytes, 'latin1'), null, '1234'];
  const asked = ask(parse({ text: 'q', types: [type, 23, 23] }), bind({ values }), execute(), sync());
  expect(callsAfterLogin(asked, tell(parsed, bound, tag('OK'), ready))).toEqual([`q [${text}, NULL, 1234] → OK`]);
});

const prepared = [ask(parse({ name: 's', text: 'first' }), sync()), tell(parsed, ready)];
const run = [bind({ statement: 's' }), execute(), sync()];

test.each<[string, Turn[], string[]]>([
  [
    'a prepared statement is shown where it runs',
    [...prepared, ask(...run), tell(bound, row('7'), tag('SELECT 1'), ready)],
    ['first → SELECT 1 (7)'],
  ],
  [
    'a name that is taken keeps its statement',
    [
      ...prepared,
      ask(parse({ name: 's', text: 'second' }), sync(), ...run),
      tell(error('42P05'), ready, bound, tag('OK'), ready),
    ],
    ['prepare second → !ERROR 42P05: no', 'first → OK'],
  ],
  [
    'a closed name can be used again',
    [
      ...prepared,
      ask(serialize.close({ type: 'S', name: 's' }), parse({ name: 's', text: 'second' }), ...run),
      tell(message('3'), parsed, bound, tag('OK'), ready),
    ],
    ['second → OK'],
  ],
  [
    'the server says the types of parameters',
    [
      ...prepared,
      ask(serialize.describe({ type: 'S', name: 's' })),
      tell(message('t', int16(1) + int32(21)), message('n')),
      ask(bind({ statement: 's', values: [Buffer.of(1, 0)] }), execute()),
      tell(bound, tag('OK')),
    ],
    ['first [256] → OK'],
  ],
  [
    'binary rows are not shown',
    [...prepared, ask(bind({ statement: 's', binary: true }), execute()), tell(bound, row('7'), tag('SELECT 1'))],
    ['first → SELECT 1'],
  ],
  [
    'a portal may be suspended',
    [...prepared, ask(...run), tell(bound, row('1'), row('2'), message('s'), ready)],
    ['first → 2 of its rows (1) (2)'],
  ],
  [
    'unknown statements and portals have their names',
    [ask(...run, execute({ portal: 'p' })), tell(bound, tag('OK'), ready, row('1'), tag('FETCH 1'))],
    ['EXECUTE s → OK', 'FETCH p → FETCH 1'],
  ],
  [
    'the commit of a Sync can fail',
    [...prepared, ask(...run), tell(bound, tag('INSERT 0 1'), error('40001'), ready)],
    ['first → !INSERT 0 1, and then ERROR 40001: no'],
  ],
  [
    'an error skips a query before the Sync, and none after it',
    [ask(parse({ text: 'bad' }), query('a'), sync(), query('b')), tell(error('42601'), ready, tag('OK'), ready)],
    ['prepare bad → !ERROR 42601: no', 'a (skipped after an error)', 'b → OK'],
  ],
  [
    'a Sync during COPY has no answer',
    [
      ...prepared,
      ask(...run),
      tell(bound, message('G')),
      ask(serialize.copyData(Buffer.from('1')), serialize.copyDone(), sync(), query('b')),
      tell(tag('COPY 1'), ready, tag('OK'), ready),
    ],
    ['first → COPY 1', 'b → OK'],
  ],
  ['a preparation may stay without an answer', [ask(parse({ text: 'a' }))], ['prepare a → nothing']],
  [
    'a fatal error is an answer without ReadyForQuery',
    [ask(query('a'), query('b')), tell(error('57P01'))],
    ['a → !ERROR 57P01: no', 'b → nothing'],
  ],
  [
    'notices and notifications come at any time',
    [
      ask(query('a')),
      tell(message('N', 'SNOTICE\0C00000\0Mhi\0\0'), tag('OK'), ready),
      tell(message('A', `${int32(9)}jobs\0a b\0`)),
    ],
    ['a → OK', '→ NOTICE: hi', '→ NOTIFY jobs "a b"'],
  ],
  ['a function call', [ask(message('F')), tell(message('V'), ready)], ['(a call of a function) → done']],
  [
    'the stream of replication is left out',
    [
      ask(query('start'), query('b')),
      tell(message('W'), message('d', 'w'), message('c'), tag('END'), ready, tag('OK'), ready),
    ],
    ['start → replication begins, and its stream is not shown', 'b → OK'],
  ],
])('%s', (_, turns, calls) => {
  expect(callsAfterLogin(...turns).toSorted()).toEqual(calls.toSorted());
});

test('an answer is in a transaction unless the server is idle after it', () => {
  const turns = [...'TEI'].flatMap((status) => [ask(query('a')), tell(tag('OK'), message('Z', status))]);
  const entries = recordsOf([...login, ...turns])
    .log()
    .entries();
  const marks = entries.flatMap((one) => (one.kind === 'call' ? [one.answer?.isInTransaction] : []));
  expect(marks).toEqual([undefined, true, true, undefined]);
});

test('statements and results are readable after missing records too, each in a line of its own', () => {
  const turns = [
    ask(parse({ text: 'select $1' }), bind({ values: ['7'] }), execute(), sync()),
    tell(parsed, bound, row('7'), tag('SELECT 1'), ready),
  ];
  expect(recordsOf(login).loseRecords().write(turns).calls().slice(1)).toEqual(['select $1 [7]', '→ SELECT 1']);
});
