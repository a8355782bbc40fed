/** Says with which remedies a symptom is gone, which other settings it depends on, and how many were tried. */

import { relative } from 'node:path';
import { stringify } from 'yaml';
import { isJsonObject } from '../../../protocol/json-object.ts';
import { plural } from '../../../protocol/text/counts.ts';
import { listWords } from '../../../protocol/text/lists.ts';
import { describeCounts } from '../reruns/trial-words.ts';
import type { Symptom } from '../symptoms/symptom.ts';
import type { SettingChange } from './setting-change.ts';
import type { SettingFix } from './setting-player.ts';
import type { FoundRemedy, SettingTrials } from './setting-trials.ts';

/** The most remedies in an answer, and the most other settings. */
const settingsMax = 3;

/** A change of one field. */
export interface ChangedSetting extends Pick<SettingChange, 'owner' | 'value'> {
  /** The path of the field; empty for a whole object. */
  readonly field: string;
  /** Where it is written, or would be added. */
  readonly places: readonly { readonly file: string; readonly line?: number | undefined }[];
}

/** A change with which a symptom was gone. */
export interface FoundSetting extends ChangedSetting, Pick<SettingFix, 'isConfirmed'> {
  /** False for a change that only shows what the symptom depends on. */
  readonly isRemedy: boolean;
  /** The further changes of a remedy that has several. */
  readonly with?: readonly ChangedSetting[];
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
  const { remedies, evidence, tried, untried } = trials;
  const ofRemedy = (remedy: FoundRemedy) => {
    const { titles, caveats } = remedy.offer;
    const result = `With ${listWords(titles)}, ${describeResult(symptom, remedy)}`;
    const text = [`${result}: ${describeChanges(remedy.changes)} (${placesOf(remedy, folder)}).`, ...caveats].join(' ');
    return foundSettingOf(remedy, true, text);
  };
  const ofEvidence = (fix: SettingFix) => {
    const [{ owner, names, value }] = fix.changes as [SettingChange];
    const setting = names.length === 0 ? owner : `\`${shortPathOf(names)}\` in ${owner}`;
    const other = value === null ? 'without it' : `with \`${value}\``;
    const text = `It depends on ${setting} (${placesOf(fix, folder)}): ${other}, ${describeResult(symptom, fix)}.`;
    return foundSettingOf(fix, false, text);
  };
  const found = [...remedies.slice(0, settingsMax).map(ofRemedy), ...evidence.slice(0, settingsMax).map(ofEvidence)];
  return { found, tried, untried, text: describeEffort(trials, remedies.length + evidence.length - found.length) };
}

function foundSettingOf({ changes, isConfirmed }: SettingFix, isRemedy: boolean, text: string): FoundSetting {
  // What a remedy sets says more than what it removes for that.
  const inOrder = changes.toSorted((a, b) => Number(a.value === null) - Number(b.value === null));
  const [first, ...others] = inOrder.map(({ owner, names, value, places }) => ({
    owner,
    field: joinPath(names),
    value,
    places: places.map(({ source, path }) => source.locate(path)),
  }));
  const caveat = isConfirmed ? '' : ' That may be chance: no second seed has confirmed it.';
  const further = others.length > 0 && { with: others };
  return { ...(first as ChangedSetting), isConfirmed, isRemedy, ...further, text: `${text}${caveat}` };
}

function placesOf({ changes }: SettingFix, folder: string): string {
  const lines = changes
    .flatMap(({ places }) => places.map(({ source, path }) => source.locate(path)))
    .map(({ file, line }) => `${file.startsWith(folder) ? relative(folder, file) : file}${line ? `:${line}` : ''}`);
  return `${changes.some(({ isWritten }) => isWritten) ? '' : 'added at '}${[...new Set(lines)].join(', ')}`;
}

/** Fewer failed requests and faster ones count as a fix, although the symptom need not be gone. */
function describeResult(symptom: Symptom, fix: SettingFix): string {
  if (fix.counts?.failedWithout) return `${describeCounts(fix)} in the whole run`;
  return symptom.answer.question?.about === 'latency' ? symptom.whenFixed : 'it does not happen';
}

/** Returns the changes as a manifest has them: `` `replicas: 2` in deployment/web ``. */
export function describeChanges(changes: readonly SettingChange[]): string {
  const describeOne = ({ names, value }: SettingChange) => {
    const written = isJsonObject(value) && names.length === 0 ? `spec: ${inOneLine(value.spec)}` : undefined;
    if (value === null) return names.length === 0 ? 'nothing' : `no \`${shortPathOf(names)}\``;
    return `\`${written ?? `${shortPathOf(names)}: ${inOneLine(value)}`}\``;
  };
  const byOwner = [...Map.groupBy(changes, ({ owner }) => owner)];
  return byOwner.map(([owner, own]) => `${listWords(own.map(describeOne))} in ${owner}`).join('; ');
}

function inOneLine(value: unknown): string {
  return stringify(value, { collectionStyle: 'flow', lineWidth: 0, aliasDuplicateObjects: false }).trim();
}

function shortPathOf(names: readonly string[]): string {
  return joinPath(names).replace(/^spec\.(jobTemplate\.spec\.)?(template\.spec\.)?/, '');
}

function joinPath(names: readonly string[]): string {
  return names
    .map((name) => (/^(\[|[\w-]+$)/.test(name) ? name : `[${name}]`))
    .join('.')
    .replaceAll('.[', '[');
}

function describeEffort(
  { remedies, evidence, tried, untried, isUnlimited: isWhole }: SettingTrials,
  unshown: number,
): string {
  const total = tried + untried;
  const all = isWhole ? plural(total, 'nearby change', 'nearby changes') : plural(total, 'remedy', 'remedies');
  const isNone = remedies.length + evidence.length === 0;
  const sentences = [
    total === 0 && (isWhole ? 'No setting is near it.' : 'No usual remedy applies.'),
    isNone && tried > 0 && 'None found.',
    total > 0 && untried === 0 && `Tried ${all}.`,
    untried > 0 && `Tried ${tried} of ${all}.`,
    unshown > 0 && `It is also gone with ${unshown} more of them.`,
    !isWhole && (isNone || untried > 0) && '--prove tries every setting nearby.',
  ];
  return sentences.filter(Boolean).join(' ');
}
