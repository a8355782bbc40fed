/** Tests the values that expressions and users' functions see, and how a result is explained with them. */

import { describe, expect, test } from 'vitest';
import { objectOf, podOf, storedObjectsOf } from '../cluster/testing/made-up-objects.ts';
import type { Activation } from './activation.ts';
import { type CheckFunction, makeCheckCode } from './check-code.ts';
import { celEnvironmentOf } from './environment.ts';
import { evaluateBoolean, evaluateNumber } from './evaluate.ts';
import { compile, type Expression, type ExpressionType } from './expression.ts';

const vocabulary = celEnvironmentOf(['users', 'idle'], [], true, ['gadgets.example.com', 'deployments.apps', 'things']);
const web = podOf('web', {
  metadata: { creationTimestamp: '2026-01-01T00:00:00Z', generation: 3, labels: { 'a.b/c-d': 'x' }, annotations: null },
  spec: { hostNetwork: true },
});
const activation: Activation = {
  objects: storedObjectsOf({ pods: [web], 'gadgets.example.com': [objectOf('g', { spec: { sizes: [1, 2] } })] }),
  now: () => Date.UTC(2026, 0, 1, 0, 1),
  cost: () => 1.23456,
  flow: (name) =>
    name === 'idle'
      ? { requests: 0, failed: 0, latencyMs: () => Number.NaN }
      : { requests: 8, failed: 2, latencyMs: (share) => share * 100 },
};

function compiled(text: string, type: ExpressionType = 'truth'): Expression {
  const expression = compile(text, vocabulary, type);
  if ('what' in expression) throw new Error(expression.what);
  return expression;
}

describe('an expression', () => {
  test.each([
    'pods[0].metadata.generation == 3 && pods[0].spec.hostNetwork',
    "pods[0].metadata.__namespace__ == 'default' && pods[0].metadata.labels['a.b/c-d'] == 'x'",
    "now - pods[0].metadata.creationTimestamp == duration('1m')",
    "pods[0].spec.nodeName == '' && pods[0].spec.priority == 0 && !pods[0].spec.hostPID",
    "pods[0].status.conditions == [] && pods[0].metadata.annotations.size() == 0 && pods[0].status.phase == ''",
    "!has(pods[0].spec.nodeName) && has(pods[0].spec.hostNetwork) && !('app' in pods[0].metadata.labels)",
    'gadgets[0].spec.sizes[1] == 2 && deployments.size() == 0',
    'traffic.users.requests == 8 && traffic.users.failed == 2 && traffic.users.success == 0.75',
    "traffic.users.p50 == duration('50ms') && traffic.users.p99 == duration('99ms')",
    "traffic.idle.success == 1.0 && traffic.idle.p99 == duration('0s')",
  ])('finds that %s', (text) => {
    expect(evaluateBoolean(compiled(text), activation).holds).toBe(true);
  });

  test.each([
    ['cost < 1.0', 'cost (1.235) < 1 is false'],
    ['cost > 1.0', '1.235 > 1'],
    ['pods[0].spec.hostNetwork', 'it is true'],
    ['pods.all(p, p.spec.hostPID)', 'web: p.spec.hostPID is false'],
    ['pods.all(p, has(p.spec.nodeName))', 'web: p.spec.nodeName is not set'],
    ['pods.all(p, has(p.status.startTime) && p.status.startTime < now)', 'web: p.status.startTime is not set'],
    ["pods[0].metadata.name.startsWith('w')", 'it is true'],
    ["pods[0].metadata.name.startsWith('x')", 'it is false'],
    ['pods[0].metadata.name.size() == 1', '3 == 1 is false'],
    ['0 == size(pods)', '0 == 1 is false (web)'],
    ['pods == []', 'pods ([web]) == none is false'],
    ['1u > 2u || true == false', '1 > 2 is false and true == false is false'],
    ['dyn(null) == dyn({})', 'null == map is false'],
    ["now < timestamp('2025-01-01T00:00:00Z')", 'now (2026-01-01T00:01:00Z) < 2025-01-01T00:00:00Z is false'],
    ['[1, 2, 3].exists(n, n > 1)', 'true for 2, 3'],
    ["pods[0].metadata.labels.all(key, key == 'app')", '"a.b/c-d": key ("a.b/c-d") == "app" is false'],
    ['pods[0].spec.containers.all(c, c.tty)', 'main: c.tty is false'],
    ["[{'size': 1}].all(one, one.size == 2)", 'map: one.size (1) == 2 is false'],
  ])('%s is explained as: %s', (text, seen) => {
    expect(evaluateBoolean(compiled(text), activation).seen).toBe(seen);
  });

  test.each([
    ['2u', { value: 2, unit: 'number' }],
    ['cost', { value: 1.23456, unit: 'number' }],
    ['1.0 / 0.0', undefined],
    ["dyn('7')", undefined],
  ])('%s is measured as %j', (text, measurement) => {
    expect(evaluateNumber(compiled(text, 'number'), activation)).toEqual(measurement);
  });

  test.each([
    ['pods.size() > gadgets.size()', ['pods', 'gadgets.example.com'], false],
    ['cost > 0.0', [], true],
    ['traffic.users.failed > deployments.size()', ['deployments.apps'], true],
    ['now == now', [], true],
  ])('%s depends on %j, and on time: %s', (text, resources, isTimed) => {
    expect(compiled(text)).toMatchObject({ resources: new Set(resources), isTimed });
    expect(compiled(text)).toBe(compiled(text));
  });

  test.each([
    ['true', 'returns bool, not a number or a duration', /^count something/],
    ['cost', 'there is no "cost"', /^(available|did you mean)/],
    ['traffic.size()', 'there is no "traffic"', /^available, among others: (\w+, ){11}\w+$/],
    ['zzzzzzzz + yyyyyyyy', 'there is no "zzzzzzzz"', /^available/],
  ])('%s is no number in a story without costs and traffic', (text, what, fix) => {
    expect(compile(text, celEnvironmentOf([], []), 'number')).toMatchObject({ what, fix: expect.stringMatching(fix) });
  });
});

describe("a user's function", () => {
  const throwing = (value: unknown) => () => {
    throw value;
  };

  test.each<[string, CheckFunction, boolean, string]>([
    ['returns true', () => true, true, 'it is true'],
    ['returns false', () => false, false, 'it is false'],
    ['returns something that is only truthy', () => 1, false, 'it is false'],
    ['returns a text', ({ pods }) => `${pods.length} pod`, false, '1 pod'],
    ['throws an error', throwing(new Error('no')), false, 'it failed: no'],
    ['throws a text', throwing('no'), false, 'it failed: no'],
    ['mistypes a name', ({ pod }) => pod, false, 'it failed: there is no "pod" to read: did you mean "pods"?'],
    ['reads an unknown name', ({ zzzzzzzz }) => zzzzzzzz, false, 'it failed: there is no "zzzzzzzz" to read'],
  ])('that %s', (_, check, holds, seen) => {
    expect(evaluateBoolean(makeCheckCode(check, vocabulary), activation)).toEqual({ holds, seen });
  });

  test.each<[string, CheckFunction, number | undefined, string[], boolean]>([
    ['pods', ({ pods }) => pods.length, 1, ['pods'], false],
    ['a custom resource', (seen) => seen['things.example.com'].length, 0, ['things.example.com'], false],
    ['the time', ({ now }) => now, activation.now(), [], true],
    ['the success of a flow', ({ traffic }) => traffic.users.success, 0.75, [], true],
    ['the success of an idle flow', ({ traffic }) => traffic.idle.success, 1, [], true],
    ['a latency', ({ traffic }) => traffic.users.p90Ms, 90, [], true],
    ['a latency without requests', ({ traffic }) => traffic.idle.p90Ms, undefined, [], true],
    ['no number', () => '1', undefined, [], false],
  ])('that measures %s depends on what it has read', (_, measure, value, resources, isTimed) => {
    const code = makeCheckCode(measure, vocabulary);
    expect(evaluateNumber(code, activation)?.value).toBe(value);
    expect(code).toMatchObject({ resources: new Set(resources), isTimed });
  });
});
