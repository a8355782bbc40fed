/** Says with which settings a symptom is gone, and how many were tried. It is evidence, and no advice. */

import { relative } from 'node:path';
import { plural } from '../../../protocol/text/counts.ts';
import { describeCounts } from '../cure/trial-words.ts';
import type { Symptom } from '../symptoms/symptom.ts';
import type { SettingCandidate } from './setting-candidates.ts';
import type { SettingCure, SettingTrials } from './setting-trials.ts';

/** The most settings in an answer. */
const settingsMax = 3;

/** A change of one setting with which a symptom was gone. */
export interface FoundSetting extends Pick<SettingCandidate, 'owner' | 'value'>, Pick<SettingCure, 'isConfirmed'> {
  /** The path of the field; empty for a whole object. */
  readonly field: string;
  /** Where it is written, or would be added. */
  readonly places: readonly { readonly file: string; readonly line?: number | undefined }[];
  readonly text: string;
}

/** The `settings` of an answer in JSON. */
export interface SettingsAnswer extends Pick<SettingTrials, 'tried' | 'untried'> {
  readonly found: readonly FoundSetting[];
  /** The sentence on what was tried. */
  readonly text: string;
}

/** Puts trials into words. They name files from the story's folder. */
export function settingsAnswerOf(symptom: Symptom, trials: SettingTrials, folder: string): SettingsAnswer {
  const { cures, tried, untried } = trials;
  return {
    found: cures.slice(0, settingsMax).map((cure) => foundSettingOf(symptom, cure, folder)),
    tried,
    untried,
    text: describeEffort(trials),
  };
}

function foundSettingOf(symptom: Symptom, cure: SettingCure, folder: string): FoundSetting {
  const { candidate, isConfirmed } = cure;
  const { owner, names, value, isWritten } = candidate;
  const places = candidate.places.map(({ source, path }) => source.locate(path));
  const lines = places.map(
    ({ file, line }) => `${file.startsWith(folder) ? relative(folder, file) : file}${line ? `:${line}` : ''}`,
  );
  const where = `${isWritten ? '' : 'added at '}${[...new Set(lines)].join(', ')}`;
  const doubt = isConfirmed ? '' : ' That may be chance: no second seed has confirmed it.';
  const text = `${describeResult(symptom, cure)} ${describeSetting(candidate)} (${where}).${doubt}`;
  return { owner, field: joinPath(names), value, places, isConfirmed, text };
}

/** Fewer failed requests and faster ones count as a cure, although the symptom need not be gone. */
function describeResult(symptom: Symptom, cure: SettingCure): string {
  if (cure.counts?.failedWithout) return `In the whole run, ${describeCounts(cure)}`;
  return symptom.answer.question?.about === 'latency' ? `In a rerun, ${symptom.cure}` : 'It does not happen';
}

/** Returns words that complete "the run". */
export function describeSetting({ owner, names, value }: SettingCandidate): string {
  if (names.length === 0) return `without ${owner}`;
  const field = joinPath(names).replace(/^spec\.(jobTemplate\.spec\.)?(template\.spec\.)?/, '');
  return value === null ? `without \`${field}\` in ${owner}` : `with \`${field}: ${value}\` in ${owner}`;
}

function joinPath(names: readonly string[]): string {
  return names
    .map((name) => (/^(\[|[\w-]+$)/.test(name) ? name : `[${name}]`))
    .join('.')
    .replaceAll('.[', '[');
}

function describeEffort({ cures, tried, untried, budget }: SettingTrials): string {
  const changes = plural(tried + untried, 'nearby change', 'nearby changes');
  const more = cures.length > settingsMax ? ` It is also gone with ${cures.length - settingsMax} more of them.` : '';
  const none = cures.length === 0 && tried > 0 ? 'None found. ' : '';
  if (untried === 0) return `${none}Tried ${changes}, one at a time.${more}`;
  return `${none}Tried ${tried} of ${changes}, with a budget of ${plural(budget, 'rerun', 'reruns')}.${more} --prove tries the other ${untried}.`;
}
