/** What `troupe init outage` needs to know: from its options, or else asked on the terminal. */

import { existsSync } from 'node:fs';
import { createInterface } from 'node:readline';
import { UsageError } from '../shared/arguments.ts';
import { formatColumns } from '../shared/columns.ts';
import { printLine, printNote } from '../shared/terminal.ts';
import { outageTriggers, type TriggerName, triggerNames } from './outage-triggers.ts';

/** What a team knows of its outage. */
export interface OutageFacts {
  readonly trigger: TriggerName;
  /** Paths; without manifests, those of a sample stand in. */
  readonly manifests: string | undefined;
  readonly change: string | undefined;
  readonly nodes: number;
  /** ms since the epoch. */
  readonly beganAt: number;
  readonly resolvedAt: number;
}

/** The options that answer the questions. */
export type OutageAnswers = {
  readonly [Name in 'trigger' | 'manifests' | 'change' | 'nodes' | 'began' | 'resolved']?: string | undefined;
};

/** Asks a question. Returns undefined where nobody answers. */
export type Ask = (question: string) => Promise<string | undefined>;

interface Question<Value> {
  readonly option: keyof OutageAnswers;
  readonly text: string;
  /** What an answer looks like. */
  readonly fix: string;
  /** Whether an empty answer is one. */
  readonly isOptional?: boolean;
  /** Returns undefined for a wrong answer. */
  readonly parse: (answer: string) => Value | undefined;
}

const dayMs = 86_400_000;

const trigger: Question<TriggerName> = {
  option: 'trigger',
  text: [
    ...formatColumns(triggerNames.map((name) => [`  ${name}`, outageTriggers[name].title])),
    'Which of these triggered it?',
  ].join('\n'),
  fix: `write one of ${triggerNames.join(', ')}`,
  parse: (answer) => triggerNames.find((name) => name === answer),
};

const manifests: Question<string> = {
  option: 'manifests',
  text: 'Where are your manifests, as they were before it? (Enter for a sample)',
  fix: 'write the path of a file, a folder, a chart or a kustomization that exists',
  isOptional: true,
  parse: (answer) => (answer === '' || existsSync(answer) ? answer : undefined),
};

const change: Question<string> = {
  option: 'change',
  text: 'Where is the manifest that was applied?',
  fix: 'write the path of a file or a folder that exists',
  parse: (answer) => (existsSync(answer) ? answer : undefined),
};

const nodes: Question<number> = {
  option: 'nodes',
  text: 'How many nodes did the cluster have? (Enter for 3)',
  fix: 'write a number from 1 to 5000',
  isOptional: true,
  parse: (answer) => {
    const count = Number(answer || 3);
    return Number.isInteger(count) && count >= 1 && count <= 5000 ? count : undefined;
  },
};

const began: Question<number> = {
  option: 'began',
  text: 'When did it begin? (such as 2026-03-14 14:05)',
  fix: 'write a date and a time, such as "2026-03-14 14:05"',
  parse: parseMoment,
};

function resolved(beganAt: number): Question<number> {
  return {
    option: 'resolved',
    text: 'When was the cause resolved? (such as 14:40)',
    fix: 'write a time, such as 14:40, or a date and a time, at most a day after it began',
    parse: (answer) => {
      const sameDay = parseMoment(`${new Date(beganAt).toISOString().slice(0, 10)} ${answer}`);
      const at = sameDay === undefined ? parseMoment(answer) : sameDay + (sameDay < beganAt ? dayMs : 0);
      return at !== undefined && at > beganAt && at <= beganAt + dayMs ? at : undefined;
    },
  };
}

/** Parses `2026-03-14 14:05`, in whichever time zone: the clocks of the cluster then show the same. */
function parseMoment(text: string): number | undefined {
  const [, day, hour = '', minute] = /^(\d{4}-\d\d-\d\d)[ T](\d\d?):(\d\d)$/.exec(text) ?? [];
  const written = `${day}T${hour.padStart(2, '0')}:${minute}:00.000Z`;
  const at = Date.parse(written);
  // February 30 would become a day of March.
  return at >= dayMs && new Date(at).toISOString() === written ? at : undefined;
}

/** Collects the facts. What no option says is asked. @throws UsageError */
export async function askForFacts(answers: OutageAnswers, ask?: Ask): Promise<OutageFacts> {
  const answer = <Value>(question: Question<Value>) => answerOf(question, answers[question.option], ask);
  const name = await answer(trigger);
  if (name !== 'change' && answers.change !== undefined)
    throw new UsageError(`--change is not for the trigger ${name}`, 'omit it, or write --trigger change');
  const paths = {
    manifests: (await answer(manifests)) || undefined,
    change: name === 'change' ? await answer(change) : undefined,
  };
  const count = await answer(nodes);
  const beganAt = await answer(began);
  return { trigger: name, ...paths, nodes: count, beganAt, resolvedAt: await answer(resolved(beganAt)) };
}

async function answerOf<Value>(question: Question<Value>, given: string | undefined, ask?: Ask): Promise<Value> {
  const { option, text, fix, isOptional = false, parse } = question;
  const known = given ?? (ask === undefined && isOptional ? '' : undefined);
  if (known !== undefined) {
    const value = parse(known);
    if (value === undefined) throw new UsageError(`--${option} ${known} cannot be used`, fix);
    return value;
  }
  for (let answer = await ask?.(text); answer !== undefined; answer = await ask?.(text.split('\n').at(-1) ?? '')) {
    const value = parse(answer.trim());
    if (value !== undefined) return value;
    printNote(`Please ${fix}.`);
  }
  throw new UsageError(`troupe init outage needs --${option}`, fix);
}

/** Runs a task that asks questions on the terminal. */
export async function withQuestions<Result>(task: (ask: Ask) => Promise<Result>): Promise<Result> {
  const terminal = createInterface({ input: process.stdin, output: process.stdout, prompt: '> ' });
  const lines = terminal[Symbol.asyncIterator]();
  try {
    return await task(async (question) => {
      printLine(question);
      terminal.prompt();
      return (await lines.next()).value;
    });
  } finally {
    terminal.close();
  }
}
