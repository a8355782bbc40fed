/** Tests of whom a sender picks in a queue group with a dead member. */

import { expect, test } from 'vitest';
import { GroupMembers } from './group-members.ts';

const subjectOf = (host: string) => `c.host.${host}.wire.bundles`;

/** A group whose probes NATS gives to its members in turn. A member without an answer is dead. */
function group(answers: (string | undefined)[]) {
  let turn = 0;
  const members: GroupMembers = new GroupMembers('c.host.me.wire', ['c.group'], (_, reply) => {
    const answer = answers[turn++ % answers.length];
    if (answer !== undefined) members.handleAnswer(Number(reply.split('.').at(-1)), answer);
  });
  return (rounds: number) => {
    for (let i = 0; i < rounds; i++) members.nextRound();
    return [...new Set(Array.from({ length: 200 }, () => members.choose('c.group')))].sort();
  };
}

test('NATS chooses in a healthy group, and the sender for as long as it has a dead member', () => {
  const answers: (string | undefined)[] = ['a', 'b', 'c'].map(subjectOf);
  const chosenAfter = group(answers);
  expect(chosenAfter(10)).toEqual([undefined]);
  answers[2] = undefined;
  expect(chosenAfter(4)).toEqual(['a', 'b'].map(subjectOf));
  expect(chosenAfter(10_000)).toEqual(['a', 'b'].map(subjectOf));
  answers.pop();
  expect(chosenAfter(15)).toEqual([undefined]);
});

test('a host that starts beside a dead member never sends to it', () => {
  const chosenAfter = group([subjectOf('a'), undefined]);
  for (let round = 0; round < 5; round++) expect(chosenAfter(1)).toEqual([subjectOf('a')]);
});

test('a host that starts beside healthy members lets NATS choose, which knows at once when one leaves', () => {
  expect(group(['a', 'b'].map(subjectOf))(1)).toEqual([undefined]);
});

test('an answer cannot send the messages anywhere but to a transport', () => {
  expect(group(['c.master.etcd.0', '$KV.a.b.c.bundles', undefined])(10)).toEqual([undefined]);
});
