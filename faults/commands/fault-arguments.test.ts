/** Tests how faults are read from lines and from JSON, how they are described, and what their definitions promise. */

import { describe, expect, test } from 'vitest';
import { type FaultDefinition, optionName } from '../fault-definition.ts';
import { faultCatalog, faultKinds, faultKindsOn } from '../kinds/fault-catalog.ts';
import { aimedFaultOf, inventory, readLine, refusalOf, specOf } from '../testing/small-host.ts';
import { isOnApiPath } from './api-path.ts';
import { isInstant, readFault } from './apply-fault.ts';
import { describeFault, describeFaultOf } from './describe-fault.ts';
import { readFaultArguments } from './fault-arguments.ts';
import { faultButtons } from './fault-buttons.ts';
import { parseFault, parseFaultCommand } from './parse-command.ts';
import { closestFault } from './suggest-fault.ts';
import { writeFault } from './write-fault.ts';

test.each([
  ['cut n1 n2 --one-way', 'cut n1 to n2', 'cut off'],
  ['reset n1', 'reset the streams of n1 and everything', 'reset the streams of'],
  ['lose', 'lose messages', 'lose all messages of'],
  ['lose --count 1', 'lose the first message', 'lose the first 1 messages of'],
  ['lose --count 1 --message a.b', 'lose the first a.b', 'lose the first 1 a.b of'],
  ['lose --count 1 --share 5%', 'lose the first of 5% of messages', 'lose the first 1 of 5% of the messages of'],
  ['lose --count 3 --skip 1', 'lose the next 3 messages after the first', 'lose the first 3 messages of'],
  ['lose --skip 2 --share 5%', 'lose 5% of messages after the first 2', 'lose 5% of the messages of'],
  ['hold --from n1 --to n2 --resource pods', 'hold messages for pods from n1 to n2', 'hold all messages for pods of'],
  ['slow n1 n2 --by=1s', 'slow messages between n1 and n2 by 1s', 'slow by 1s all messages of'],
  ['duplicate n1 --one-way', 'duplicate messages from n1 to everything', 'duplicate all messages of'],
  ['duplicate --after 1s', 'duplicate messages after 1s', 'duplicate all messages of'],
  ['refuse --error 429', 'refuse requests with 429', 'refuse with 429 all requests of'],
  ['crash n1', 'crash n1', 'crash'],
  ['crash etcd --silent --lose-unsynced', 'crash etcd, silently, with what it had not synced', 'crash'],
  [
    'crash pod/a --container b --after-file-calls 2',
    'crash b of pod/a after 2 file calls',
    'crash after 2 file calls:',
  ],
  ['skew n1 --ahead 1h', 'clock of n1 1h ahead', 'clock 1h ahead:'],
  ['skew n1 --behind 1h --drift 5ppm', 'clock of n1 1h behind, 5ppm fast', 'clock 1h behind, 5ppm fast:'],
  ['skew n1 --drift=-5ppm', 'clock of n1 5ppm slow', 'clock 5ppm slow:'],
  ['disk n1 --fsync 1s --full', 'disk of n1 syncs in 1s and is full', 'disk syncs in 1s and is full:'],
  ['disk n1 --failure x', 'disk of n1 fails with "x"', 'disk fails with "x":'],
  ['disk n1 --tears-writes', 'disk of n1 tears writes', 'disk tears writes:'],
  ['fill n1', 'fill the disk of n1', 'fill the disk of'],
  ['fill n1 --left 5%', 'fill all but 5% of the disk of n1', 'fill all but 5% of the disk of'],
  ['registry silent', 'registry silent', 'registry'],
  ['sold-out', 'sold out: the whole cloud', 'sold out:'],
  ['sold-out --group workers', 'sold out: workers', 'sold out:'],
  ['sold-out zone/east --group workers', 'sold out: workers in zone east', 'sold out:'],
  ['outage east', 'outage zone east', 'outage'],
  ['fail-cloud east', "the cloud's API refuses all calls: zone east", "the cloud's API refuses all calls:"],
  [
    'fail-cloud east --silent --share 5%',
    "the cloud's API does not answer 5% of the calls: zone east",
    "the cloud's API does not answer 5% of the calls:",
  ],
  ['freeze me --resource pods', 'freeze pods for me', 'freeze pods for'],
  [
    'freeze pod/a --resource pods --revision 4 --skip',
    'freeze pods for pod/a at 4',
    'freeze pods at 4, with a relist, for',
  ],
  ["fail-write me --write '* a/b' --error 409", 'answer "* a/b" of me with 409', 'answer "* a/b" with 409 for'],
  [
    "fail-write me --write '* a/b' --error 409 --done",
    'answer "* a/b" of me with 409',
    'apply but answer "* a/b" with 409 for',
  ],
  ['inject n1 --fault jam', 'inject jam into n1', 'inject jam into'],
  ['inject n1 --fault jam --with a=1,b=2', 'inject jam (a=1, b=2) into n1', 'inject jam (a=1, b=2) into'],
])('%s is described with its target, and for names that follow', (line, words, heading) => {
  expect([describeFault(specOf(line)), describeFaultOf(aimedFaultOf(line))]).toEqual([words, heading]);
});

test.each([
  'cut east *',
  'cut n1 host/local --one-way',
  'lose --count 2 --resource pods',
  'slow n1 master.etcd.0 --by 1s',
  'hold --from n1',
  'crash master.etcd.0 --silent',
  'registry silent',
  'sold-out east --group workers',
  'outage east',
  'freeze me --resource pods',
])('%s is written so that it is read as the same fault', (line) => {
  const withoutTitles = (fault: object) => JSON.stringify(fault, (key, value) => (key === 'title' ? undefined : value));
  const fault = aimedFaultOf(line);
  expect(withoutTitles(readFault(inventory, parseFault(writeFault('c', fault))))).toBe(withoutTitles(fault));
});

test.each([
  ['cut n1', {}],
  ['cut n1 --for 2s', { forMs: 2000 }],
  ['cut n1 --forever', { isForever: true }],
])('%s says how long it lasts', (line, duration) => {
  expect(readLine(line)).toEqual({ fault: { kind: 'cut', a: 'n1', b: '*' }, ...duration });
});

test('a flag that a parser has set to false is not given', () => {
  expect(readFaultArguments('crash', { whom: 'etcd', silent: false })).toEqual({ kind: 'crash', whom: 'etcd' });
});

test.each([
  ['kill n1', 'there is no fault "kill"; fix: did you mean "crash"?'],
  ['zzzzzzzz', 'use one of crash, shutdown'],
  ['crash', 'troupe fault crash needs a target'],
  ['crash n1 n2', 'troupe fault crash takes no "n2"'],
  ['crash n1 --for', '--for needs a value'],
  ['crash n1 --for 0', '--for 0 is too short'],
  ['crash n1 --for soon', '--for soon is not valid'],
  ['crash n1 --for 1s --forever', '--for and --forever cannot be combined'],
  ['crash n1 --silnt', 'has no option "--silnt"; fix: did you mean "--silent"?'],
  ['reset n1 --for 1s', 'has no option "--for"; fix: use one of --one-way'],
  ['reset n1 --forever', 'has no option "--forever"'],
  ['crash pod/a --after-file-calls 2x', '--after-file-calls 2x is not valid'],
  ['crash pod/a --after-file-calls 2 --silent', 'troupe fault crash: the node notices'],
  ['lag etcd --by 1s --resource pods', 'troupe fault freeze CLIENT --resource pods'],
  ['skew n1', 'troupe fault skew does nothing without options; fix: add one of --ahead, --behind, --drift'],
  ['disk n1', 'does nothing without options'],
  ['registry broken', 'takes no "broken"; fix: write unavailable or silent'],
  ['lose --count two', '--count must be a whole number, not "two"'],
  ['lose --share 5', '--share 5 is not valid'],
  ['fill pod/a --left 5%', '--left does not apply to a pod'],
  ['decay etcd --damage flip', '--damage only applies to a pod'],
  ['outage south', 'there is no zone "south"'],
])('%s is refused', (line, message) => {
  expect(refusalOf(() => aimedFaultOf(line))).toContain(message);
});

test.each([
  ['node.n1.pod.a.container.main', true],
  ['node.n1.pod.*.container.main', false],
  ['n1', false],
  ['*', false],
])('%s can be a client in a pod: %s', (whom, isValid) => {
  const refusal = refusalOf(() => readFault(inventory, { kind: 'freeze', whom, resource: 'pods' }));
  expect(refusal).toEqual(isValid ? undefined : expect.stringContaining(`${whom} is not a pod`));
});

describe('a fault in JSON', () => {
  test.each([
    ['cut', { whom: 'a' }, { a: 'a', b: '*' }],
    ['cut', { whom: 'a', from: 'b' }, { a: 'a', b: 'b' }],
    ['cut', { a: 'a' }, { a: 'a', b: '*' }],
    ['cut', { between: ['a', 'b'] }, { a: 'a', b: 'b' }],
    ['cut', { to: 'b' }, { a: '*', b: 'b', oneWay: true }],
    ['lose', { whom: 'a' }, { between: ['a', '*'] }],
    ['lose', { a: 'a', b: 'b', oneWay: true }, { between: ['a', 'b'], oneWay: true }],
    ['lose', { from: 'a' }, { from: 'a' }],
    ['crash', { whom: 'a' }, { whom: 'a' }],
  ])('can write the ends of a %s as %j', (kind, written, fields) => {
    expect(parseFault({ kind, ...written })).toEqual({ kind, ...fields });
  });

  test.each([
    [{}, 'fault.kind: is missing; fix: the kinds are crash'],
    [{ kind: 7 }, 'there is no kind 7'],
    [{ kind: 'toString' }, 'there is no kind "toString"'],
    [{ kind: 'cut', between: ['a'] }, 'fault.between: there is no such field'],
    [{ kind: 'cut', whom: 'a', to: 'b' }, 'fault.whom: there is no such field'],
    [{ kind: 'lose', whom: 'a', from: 'b' }, 'fault.whom: there is no such field'],
    [{ kind: 'lose', resource: 'podz' }, 'fault.resource: is "podz"'],
    [{ kind: 'lose', resource: 7 }, 'fault.resource: is 7'],
    [{ kind: 'registry', is: 'broken' }, 'fault.is: is "broken"'],
    [{ kind: 'slow' }, 'fault.by: is missing'],
    [{ kind: 'crash', client: 'pod/a' }, 'fault.client: there is no such field'],
  ])('is refused: %j', (fault, message) => {
    expect(refusalOf(() => parseFault(fault))).toContain(message);
  });

  test.each([
    [{ isLeased: true, isForever: false }, {}],
    [{ isLeased: false, forMs: 5 }, { forMs: 5 }],
    [
      { isLeased: true, forMs: 5 },
      { isLeased: true, forMs: 5 },
    ],
    [
      { isForever: true, counter: 'x' },
      { isForever: true, counter: 'x' },
    ],
  ])('keeps of the fields %j of its command those that mean something', (written, kept) => {
    const command = { fault: { kind: 'hold' }, at: 1 };
    const expected = { ...command, id: 'made', by: 'somebody', ...kept };
    expect(parseFaultCommand({ ...command, ...written }, () => 'made')).toStrictEqual(expected);
  });
});

test.each([
  ['crash master-0', true],
  ['crash n1', false],
  ['crash east', true],
  ['crash pod/a', false],
  ['crash etcd', true],
  ['crash kube-scheduler', false],
  ['disk master-0 --full', false],
  ['cut n1', false],
  ['cut *', true],
  ['cut n1 master-0 --one-way', true],
  ['lose', true],
  ['lose n1 n2', false],
  ['lose --from node.n1.kubelet', false],
  ['lose --from n1 --to master.apiserver.0', true],
  ['outage east', true],
  ['registry silent', false],
])('%s may keep clients from an API server: %s', (line, isOnPath) => {
  expect(isOnApiPath(aimedFaultOf(line))).toBe(isOnPath);
});

test('so may a fault of etcd or an API server that a story names as a component', () => {
  const isOnPath = (component: string) =>
    isOnApiPath({ kind: 'crash', aimedAt: { component, replica: 0 }, parameters: {} });
  expect(['etcd', 'kube-apiserver', 'dns'].map(isOnPath)).toEqual([true, true, false]);
});

test.each([
  ['crash etcd', true],
  ['crash n1', false],
  ['restart n1', true],
  ['pause etcd', false],
])('%s is over at once: %s', (line, isOver) => {
  expect(isInstant(aimedFaultOf(line))).toBe(isOver);
});

test.each([
  ['Pod-Kill', 'crash'],
  ['fault drop', 'fault lose'],
  ['crsh', 'crash'],
  ['zzzzzzzz', undefined],
])('the word %s suggests %s', (word, fault) => {
  expect(closestFault(word, ['lose', 'crash', 'fault lose'])).toBe(fault);
});

describe('the definitions of faults', () => {
  const kindsWith = (field: keyof FaultDefinition) => faultKinds.filter((kind) => faultCatalog[kind][field] === true);

  test('say which are repairs, need one, or apply to a whole pod', () => {
    expect(kindsWith('isRepair')).toEqual(['restart', 'renew']);
    expect(kindsWith('needsRepair')).toEqual(['expire']);
    expect(kindsWith('isOfWholePod')).toEqual(['fill', 'decay']);
    expect(faultKindsOn('links', 'zone')).toEqual(['cut', 'reset', 'forget', 'outage']);
  });

  test('have examples that can be read', () => {
    for (const kind of faultKinds)
      for (const example of faultCatalog[kind].examples) expect(specOf(example).kind, example).toBe(kind);
  });

  test.each([
    ['slow', '--by'],
    ['reorder', '--by'],
    ['throttle', '--rate'],
    ['refuse', '--error'],
    ['lag etcd', '--by'],
    ['leak n1', '--rate'],
    ['fail-probes n1', '--match'],
    ['interleave n1', '--by'],
    ['slow-cloud', '--by'],
    ['freeze me', '--resource'],
    ['withhold me', '--write'],
    ["fail-write me --write '* a/b'", '--error'],
    ['inject n1', '--fault'],
  ])('do not let %s go without %s', (line, option) => {
    expect(refusalOf(() => specOf(line))).toContain(`needs ${option};`);
  });

  test('have buttons whose words are a valid line, and only a crash is ended by a restart', () => {
    for (const { kind, verb, options, parameters, isEndedByRestart } of faultButtons) {
      expect(specOf(`${verb} n1${options}`)).toMatchObject({ kind, ...parameters });
      expect([verb, isEndedByRestart]).toEqual([optionName(kind), kind === 'crash']);
    }
    expect(faultButtons.map(({ name }) => name)).toContain('Crash');
  });
});
