/** Writes test cases as JUnit XML. */

import { showControls } from '../../protocol/text/control-characters.ts';

/** A test case of a JUnit report. */
export interface JunitCase {
  readonly classname: string;
  readonly name: string;
  readonly file?: string;
  readonly seconds?: number;
  /** Absent if it passed. */
  readonly problem?: {
    readonly type: 'failure' | 'error' | 'skipped';
    readonly message: string;
    readonly text?: string;
  };
}

/** Formats a report of one test suite. `output` has the lines of its `system-out`. */
export function formatJunit(
  suite: string,
  cases: readonly JunitCase[],
  output: readonly string[],
  { hasTimes = true } = {},
): string {
  const count = (type: string) => cases.filter(({ problem }) => problem?.type === type).length;
  const timeOf = (seconds?: number) => (hasTimes ? ` time="${seconds?.toFixed(3) ?? 0}"` : '');
  const time = timeOf(cases.reduce((sum, { seconds = 0 }) => sum + seconds, 0));
  const counts = `tests="${cases.length}" failures="${count('failure')}" errors="${count('error')}" skipped="${count('skipped')}"${time}`;
  return [
    '<?xml version="1.0" encoding="UTF-8"?>',
    `<testsuites ${counts}>`,
    `<testsuite name="${escapeXml(suite)}" ${counts}>`,
    ...cases.map((one) => formatCase(one, timeOf(one.seconds))),
    ...(output.length === 0 ? [] : [`<system-out>${escapeXml(output.join('\n'))}</system-out>`]),
    '</testsuite>',
    '</testsuites>',
    '',
  ].join('\n');
}

function formatCase({ classname, name, file, problem }: JunitCase, time: string): string {
  const place = file === undefined ? '' : ` file="${escapeXml(file)}"`;
  const head = `<testcase classname="${escapeXml(classname)}" name="${escapeXml(name)}"${place}${time}`;
  if (problem === undefined) return `${head}/>`;
  const { type, message, text } = problem;
  const rest = text === undefined ? '/>' : `>${escapeXml(text)}</${type}>`;
  return `${head}><${type} message="${escapeXml(message)}"${rest}</testcase>`;
}

const entities: Readonly<Record<string, string>> = { '&': '&amp;', '<': '&lt;', '>': '&gt;', '"': '&quot;' };

/** Escapes text for XML. Control characters, which XML does not allow, are shown. */
export function escapeXml(text: string): string {
  return showControls(text)
    .replace(/[\ufffe\uffff]/g, '\ufffd')
    .replace(/[&<>"]/g, (character) => entities[character] ?? character);
}
