/** What an answer quotes of a made-up log: only what is new, and only what the records show. */

import { expect, test } from 'vitest';
import type { Call, ConnectionChange, LogEntry } from '../../log/entries.ts';
import { answerOf } from '../answers.ts';
import type { ContainerRun } from '../facts/process-courses.ts';
import { RunFacts } from '../facts/run-facts.ts';
import type { Try } from '../facts/try-log.ts';
import { type Symptom, withEvidence } from '../symptoms/symptom.ts';
import { type EvidenceScope, findEvidence, quoteRequest } from './program-evidence.ts';

const at = (name: string) => `c.node.a.pod.${name}.container.main`;
const user = 'c.client.user';
const ip = '10.96.0.9';

interface Scenery {
  /** Of the container of `api`, and of its pod. */
  readonly run?: object;
  readonly container?: object;
  readonly volumes?: object[];
  /** The pods behind the Service `store`, from each time on. */
  readonly endpoints?: [number, string[]][];
}

/** Returns the facts of a minute in which the programs `api` and `db` have made these entries. */
function factsOf(entries: LogEntry[], { run, container, volumes, endpoints = [] }: Scenery = {}): RunFacts {
  const facts = new RunFacts(undefined, 0);
  const { processes, objects } = facts;
  facts.endMs = 60_000;
  facts.log.entries = () => entries;
  for (const name of ['api', 'db']) {
    const pod = {
      metadata: { name },
      spec: { containers: [{ name: 'main', ...(name === 'api' && container) }], volumes },
    };
    const own = { address: at(name), name: 'main', atMs: 1000, input: { pod: name }, ...(name === 'api' && run) };
    processes.programs.add(at(name));
    processes.workloads.set(at(name), name);
    processes.runs.set(name, [own as ContainerRun]);
    objects.pods.set(name, { pod } as never);
  }
  const course = {
    service: { metadata: { name: 'store' } },
    endpoints: endpoints.map(([atMs, value]) => ({ atMs, value })),
  };
  objects.servicesOfAddresses.set(ip, course as never);
  return facts;
}

const line = (atMs: number, text: string, name = 'api'): LogEntry => ({
  kind: 'line',
  atMs,
  id: undefined,
  container: at(name),
  stream: 'stdout',
  text,
});
const ends = { id: undefined, flow: 'db', client: at('api'), server: at('db'), ip, port: 5 };

/** A call of `api` to `db`, which is answered after 10 ms. Errors begin with `!`. */
function call(atMs: number, request: string, text?: string, more: Partial<Call> = {}): Call {
  const answer =
    text === undefined ? undefined : { sentMs: atMs + 9, arrivedMs: atMs + 10, text, isError: text.startsWith('!') };
  return {
    ...ends,
    kind: 'call',
    protocol: 'http',
    atMs,
    request,
    arrivedMs: atMs + 1,
    answer,
    expectsAnswer: true,
    ...more,
  };
}
const refused = (atMs: number): ConnectionChange => ({
  ...ends,
  kind: 'connection',
  atMs,
  change: 'refused',
  server: undefined,
});
const ofUser = { id: 'asked', flow: 'user', client: user, server: at('api'), ip: '10.96.0.1' };

/** Returns the parts that have lines. A fault has come at 10 s. */
function partsOf(facts: RunFacts, scope: Partial<EvidenceScope> = {}) {
  const evidence = findEvidence(facts, { sinceMs: 10_000, toMs: 60_000, ...scope });
  const parts = Object.entries(evidence ?? {}).filter(([, links]) => links?.length);
  return Object.fromEntries(
    parts.map(([name, links]) => [name, links?.map(({ text, depth = 0 }) => '  '.repeat(depth) + text)]),
  );
}

test('lines are new if nothing like them came between the start and the fault', () => {
  const entries = [
    line(999, 'at the start'),
    line(1000, 'tick 1'),
    line(10_000, 'at the start'),
    line(11_000, 'tick 2'),
  ];
  const later = [line(12_000, '  at a stack'), line(13_000, 'try 1'), line(14_000, 'try 2'), line(14_001, 'late')];
  expect(partsOf(factsOf([...entries, ...later]), { toMs: 14_000 })).toEqual({
    log: ['0:10.0 api  | at the start', '0:13.0 api  | try 1  (2 like it until 0:14.0)'],
  });
});

test('without a fault only complaints count, and a run without news or programs has no evidence', () => {
  const scope = { sinceMs: undefined, toMs: 60_000 };
  expect(partsOf(factsOf([line(1, 'hello'), line(2, 'an error')]), scope)).toEqual({ log: ['0:00.0 api  | an error'] });
  expect(findEvidence(factsOf([line(1, 'hello'), line(2, 'an error', 'described')]), scope)).toBeUndefined();
  expect(findEvidence(new RunFacts(undefined, 0), scope)).toBeUndefined();
});

test('what a healthy run lacks after the trigger is a difference', () => {
  const facts = factsOf([line(11_000, 'before'), line(12_000, 'only here'), line(13_000, 'in both')]);
  expect(partsOf(facts, { triggerMs: 12_000, healthy: [factsOf([line(20_000, 'in both')])] })).toEqual({
    log: ['0:11.0 api  | before'],
    difference: ['0:12.0 api  | only here'],
  });
});

test('the count of further lines is no difference by itself', () => {
  const facts = factsOf([...'abcdefghi'].map((text) => line(11_000, text)));
  expect(Object.keys(partsOf(facts, { triggerMs: 12_000, healthy: [factsOf([])] }))).toEqual(['log']);
});

test('the log begins at the first fault, and not with a workload that has started late', () => {
  const facts = factsOf([line(5000, 'usual error'), line(21_000, 'new error')]);
  const events = [
    { kind: 'change', what: 'create pods/clients', atMs: 3000, momentMs: 3000 },
    { kind: 'fault', what: 'crash db', atMs: 20_000, momentMs: 20_000 },
  ];
  Object.defineProperty(facts.events, 'all', { value: events });
  const symptom = { answer: answerOf('', []), onsetMs: 30_000, toMs: 30_000 } as Symptom;
  expect(withEvidence(facts, symptom).log?.map(({ text }) => text)).toEqual(['0:21.0 api  | new error']);
});

test('eight kinds of lines are shown: complaints first, and some of each workload', () => {
  const many = [...'abcdefghi', 'error'].map((text) => line(11_000, text));
  const { log } = partsOf(factsOf([...many, line(11_000, 'z', 'db')]));
  expect(log?.map((text) => text.split('| ').at(-1))).toEqual([
    ...'abcdef',
    'error',
    'z',
    'And 3 more kinds of lines, which troupe trace logs prints.',
  ]);
});

const crash = { panic: { atMs: 20_000, text: 'TypeError: no', stack: [...'abcdefg'] } };

test('an exception has six frames, and the lines that print it are not repeated', () => {
  const facts = factsOf([line(19_950, 'before'), line(20_001, 'TypeError: no'), line(20_001, 'gone', 'db')], {
    run: crash,
  });
  expect(partsOf(facts)).toEqual({
    exception: ['0:20.0 api: TypeError: no', ...[...'abcdef'].map((frame) => `  at ${frame}`)],
    log: ['0:19.9 api  | before', '0:20.0 db  | gone'],
  });
  expect([{ sinceMs: 20_001 }, { toMs: 19_999 }].map((scope) => partsOf(factsOf([], { run: crash }), scope))).toEqual([
    {},
    {},
  ]);
});

test('a failed request is shown with the calls within it, and with the last good one', () => {
  const facts = factsOf([
    call(5000, 'GET a', 'OK'),
    call(20_000, 'POST /', '!500', ofUser),
    call(20_002, 'GET b', '!no'),
  ]);
  const failed = {
    client: user,
    atMs: 20_000,
    endedMs: 20_010,
    note: { tookMs: 10 },
    hops: [{ witness: { id: 'asked' } }],
  } as unknown as Try;
  const request = [
    '0:20.0 user → api  POST / → !500 (10ms)',
    '  0:20.0 api → db  GET b → !no (10ms)',
    'The last good call there: 0:05.0 api → db  GET a → OK (10ms)',
  ];
  expect(partsOf(facts, { failed })).toEqual({ request });
  expect(quoteRequest(facts, failed).map(({ text }) => text)).toEqual(request.map((text) => text.trim()));
  expect(quoteRequest(facts, { ...failed, endedMs: 30_000 })).toEqual([]);
});

test.each<[string, LogEntry[], Partial<EvidenceScope>, string[] | undefined]>([
  [
    'the first that went wrong after a fault',
    [call(11_000, 'A', '!no'), call(12_000, 'B', '!no'), call(13_000, 'B', '!no')],
    {},
    ['0:11.0 api → db  A → !no (10ms)'],
  ],
  [
    'the most frequent without a fault',
    [call(11_000, 'A', '!no'), call(12_000, 'B 1', '!no'), call(13_000, 'B 1', '!no'), call(14_000, 'B 2', '!no')],
    { sinceMs: undefined },
    ['0:12.0 api → db  B 1 → !no (10ms)  (3 like it until 0:14.0, 2 of them the same)'],
  ],
  ['one that had a second to be answered', [call(58_999, 'A')], {}, ['0:58.9 api → db  A → no answer']],
  ['not one at the very end', [call(59_000, 'A')], {}, undefined],
  [
    'not a greeting that has always failed',
    [500, 11_000].map((atMs) => call(atMs, 'HELLO', '!no', { protocol: 'redis', flow: `${atMs}` })),
    {},
    undefined,
  ],
  [
    'a call, and what was open before it',
    [call(5000, 'LOCK 1', undefined, { flow: 'a' }), call(6000, 'LOCK 2', undefined, { flow: 'b' }), call(11_000, 'A')],
    {},
    ['0:11.0 api → db  A → no answer', 'Open since before: 0:05.0 api → db  LOCK 1 → no answer  (and 1 like it)'],
  ],
])('the request is %s', (_, entries, scope, request) => {
  expect(partsOf(factsOf(entries), scope).request).toEqual(request);
});

test("a violation shows its last two calls, and the last call before it was found, but not Troupe's own", () => {
  const calls = [1, 2, 3, 4].map((i) => call(10_000 * i, `GET /${i}`, 'OK', ofUser));
  const ofScript = { ...ofUser, ip: '127.0.0.1', port: 7070 };
  const start = { ...refused(10_500), ...ofScript, server: undefined };
  const facts = factsOf([start, ...calls, call(40_020, 'POST /check', 'OK', { ...ofScript, server: user })]);
  facts.processes.programs.add(user);
  facts.processes.clients.add(user);
  const clientCalls = calls
    .slice(0, 3)
    .map(({ atMs }) => ({ client: 1, server: '', what: '', outcome: '', startMs: atMs }));
  expect(partsOf(facts, { clientCalls, toMs: 40_100 })).toEqual({
    request: [2, 3, 4].map((i) => `0:${i}0.0 user → api  GET /${i} → OK (10ms)`),
  });
});

test.each<[NonNullable<Scenery['endpoints']>, boolean]>([
  [
    [
      [0, ['db']],
      [19_000, []],
    ],
    true,
  ],
  [
    [
      [0, ['db']],
      [19_001, []],
    ],
    false,
  ],
  [
    [
      [0, ['db']],
      [5000, []],
      [6000, ['db']],
    ],
    false,
  ],
  [[[0, ['other']]], false],
])('with the endpoints %j, a connection is stale: %s', (endpoints, isStale) => {
  const text =
    'The open connection of api still led to db, which had left the endpoints of the Service store at 0:19.0.';
  expect(partsOf(factsOf([call(20_000, 'A', '!no')], { endpoints })).seen).toEqual(isStale ? [text] : undefined);
});

const fromEnvironment = { envFrom: [{ secretRef: { name: 'key' } }] };

test.each<[object, number, string | undefined]>([
  [fromEnvironment, 20_000, 'in its environment'],
  [fromEnvironment, 20_001, undefined],
  [fromEnvironment, 1000, undefined],
  [{ env: [{ valueFrom: { secretKeyRef: { name: 'key' } } }], ...fromEnvironment }, 20_000, 'in its environment'],
  [{ volumeMounts: [{ name: 'v', subPath: 'a' }] }, 20_000, 'in a subPath mount'],
  [{ volumeMounts: [{ name: 'v' }] }, 20_000, undefined],
])('a container with %j misses a change at %i ms: %s', (container, atMs, how) => {
  const facts = factsOf([call(20_000, 'A', '!no')], {
    container,
    volumes: [{ name: 'v', secret: { secretName: 'key' } }],
  });
  const secretOf = (a: string) => ({ kind: 'Secret', metadata: { name: 'key', uid: 'key' }, data: { a } });
  const versions = [
    { atMs: 0, value: secretOf('MQ==') },
    { atMs, value: secretOf('Mg==') },
  ];
  facts.objects.versions.find = (kind) => (kind === 'Secret' ? ({ last: secretOf(''), versions } as never) : undefined);
  const text = new RegExp(`^api has .*key ${how}, which the change at 0:20.0 does not reach.$`);
  expect(partsOf(facts).seen).toEqual(how && [expect.stringMatching(text)]);
});

test.each<[string, LogEntry[], Scenery, boolean]>([
  ['has not tried for ten seconds', [], {}, true],
  ['has had less time', [], { endpoints: [[50_001, ['db']]] }, false],
  ['has no server yet', [], { endpoints: [[50_000, []]] }, false],
  ['has tried again', [call(55_000, 'A', 'OK')], {}, false],
  ['has ended', [], { run: { ended: {} } }, false],
])('a client that %s has given up: %#', (_, later, scenery, hasGivenUp) => {
  const facts = factsOf([refused(11_000), refused(12_000), ...later], { endpoints: [[50_000, ['db']]], ...scenery });
  const text = 'store had a ready endpoint again from 0:50.0, but api has not tried to connect to it since 0:12.0.';
  expect(partsOf(facts).lasted).toEqual(hasGivenUp ? [text] : undefined);
  facts.isWhole = false;
  expect(partsOf(facts).lasted).toBeUndefined();
});
