/** Holds `docs/reference/subjects.md` to the sources and the statecharts. `npm run update` rewrites the page. */

import { expect, test } from 'vitest';
import { actorDefinitions } from '../../cluster/components.ts';
import { describeMessage, messageTypes, pageKindOf, sources } from './message-types.ts';
import { writePage } from './page.ts';
import { childSubjects, processSubjects } from './subject-table.ts';

const page = writePage();
const subjects = [...processSubjects, ...childSubjects];
const byType = new Map(messageTypes.map((one) => [one.type, one]));
const isNamed = (type: string) => page.includes(`\`${type}\``);

test('the page has the subjects and messages as they are defined', async () => {
  await expect(page).toMatchFileSnapshot('../../docs/reference/subjects.md');
});

test('every message is declared once, and has a comment or is named as a reply', () => {
  const twice = messageTypes.filter((one) => byType.get(one.type) !== one);
  const undescribed = messageTypes.filter((one) => describeMessage(one) === '');
  expect([...twice, ...undescribed].map(({ file, type }) => `${file}: ${type}`)).toEqual([]);
});

test('the replies that comments name exist', () => {
  const named = messageTypes.flatMap(({ replies, stream }) => [...replies, ...stream]);
  expect(named.filter((type) => !byType.has(type))).toEqual([]);
});

test('every event of a statechart is on the page, unless actors only raise it for themselves', () => {
  // A raised event is written after `type:`, as a string, a choice of strings, or a template with its noun.
  const written = sources.flatMap(({ text }) => text.match(/\btype: .*/g) ?? []).join('\n');
  const isRaised = (type: string) => written.includes(`'${type}'`) || written.includes(`\`${type.split('.')[0]}.$`);
  const lacking = actorDefinitions.flatMap(({ kind, machine }) =>
    machine.events
      .filter((type) => !/^xstate\.|\*$/.test(type) && !isNamed(type) && !isRaised(type))
      .map(
        (type) => `${kind} takes ${type}: declare it as Message<'${type}', Body>, or raise it as { type: '${type}' }`,
      ),
  );
  expect(lacking).toEqual([]);
});

test('every kind of actor has a subject', () => {
  const kinds = actorDefinitions.map(({ kind }) => pageKindOf(kind));
  expect(kinds.filter((kind) => !subjects.some(([, listed]) => listed.includes(kind)))).toEqual([]);
});
