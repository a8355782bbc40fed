/** Reports what was imported, and what was left out and why. */

import { defaultCapacity, type NodeGroup } from '../../cluster/cluster-spec.ts';
import { formatDuration } from '../../protocol/flags.ts';
import { plural } from '../../protocol/text/counts.ts';
import { shellQuote } from '../../protocol/text/shell-quote.ts';
import type { ImportResult } from '../../story/import/import.ts';
import type { ImportedRecording, ObjectVersion } from '../../story/import/recording.ts';
import { describeConfidential } from '../../story/import/secrets.ts';
import type { WrittenImport } from './write-import.ts';

/** Options of the import that the report mentions. */
interface ImportOptions {
  readonly path: string;
  readonly speed: number;
  /** The rows on how a run of the story agrees with a dump. */
  readonly comparison: readonly [string, string][];
}

/** Returns the lines of the report. */
export function importReport(
  recording: ImportedRecording,
  imported: ImportResult,
  written: WrittenImport,
  options: ImportOptions,
): string[] {
  const { created, changed, deleted, story, changes } = written;
  const rows: [string, string][] = [
    ['what', recording.isDump ? recording.format : `${recording.format}, ${describeSpan(recording, options)}`],
    ['objects', countByKind(imported.objects) || 'none'],
    ['changes', `${created} created, ${changed} changed, ${deleted} deleted`],
    ['pods', recording.isDump ? String(imported.peakPods) : describePods(imported)],
    ['nodes', describeNodes(imported)],
  ];
  if (recording.isDump) rows.push(['use', describeUse(recording, imported)]);
  if (imported.placeholders.length > 0)
    rows.push(['added', `${countByKind(imported.placeholders)}: named, but not recorded`]);
  for (const text of imported.differences) rows.push(['different', text]);
  rows.push(...options.comparison);
  for (const kind of imported.kindsWithoutController) rows.push(['idle', `${kind}: no controller here acts on it`]);
  if (options.speed !== 1 && imported.objects.some(({ kind }) => kind.kind === 'CronJob'))
    rows.push(['idle', 'CronJobs keep their schedule at any speed']);
  for (const text of recording.skipped.lines) rows.push(['left out', text]);
  for (const text of describeConfidential(imported.objects.map(({ object }) => object))) rows.push(['review', text]);
  return [
    ...rows.map(([name, text]) => `${name.padEnd(10)}${text}`),
    '',
    `wrote ${story} and ${changes}`,
    `run it: troupe run ${shellQuote(story)}`,
    ...(recording.isDump && imported.nodes.areRecorded ? halfOfPool(imported.nodes.groups, shellQuote(story)) : []),
  ];
}

/** Returns the commands that answer what happened if the largest group of nodes were half as large. */
function halfOfPool(groups: readonly NodeGroup[], story: string): string[] {
  const most = Math.max(...groups.map(({ count }) => count));
  if (most < 2) return [];
  const index = groups.findIndex(({ count }) => count === most);
  const name = groups[index]?.prefix?.replace(/-$/, '') ?? 'the largest group';
  const half = Math.floor(most / 2);
  const setting = shellQuote(`cluster.nodes[${index}].count=${half}`);
  return [
    `what if ${name} had ${plural(half, 'node', 'nodes')} instead of ${most}: troupe run ${story} --set ${setting}`,
  ];
}

function describeUse({ podUse }: ImportedRecording, { measuredPods }: ImportResult): string {
  if (measuredPods > 0) return `CPU and memory as measured for ${plural(measuredPods, 'pod', 'pods')}`;
  if (podUse.size > 0) return 'pods keep their requests, but use little: no measurement matches a workload';
  return 'pods keep their requests, but use little: add the output of kubectl top pods -A as a second file';
}

function describeSpan({ fromMs, toMs, isDated }: ImportedRecording, { speed }: ImportOptions): string {
  const lasts = formatDuration(Math.round(toMs - fromMs));
  const pace = speed === 1 ? '' : `, replayed in ${formatDuration(Math.round((toMs - fromMs) / speed))}`;
  return `${isDated ? `from ${new Date(fromMs).toISOString()}, ` : ''}${lasts}${pace}`;
}

/** Counts objects by kind. Several versions of an object count once. */
export function countByKind(objects: readonly ObjectVersion[]): string {
  const kinds = new Map<string, Set<string>>();
  for (const { key, kind } of objects) kinds.set(kind.kind, (kinds.get(kind.kind) ?? new Set()).add(key));
  return [...kinds].map(([kind, keys]) => `${keys.size} ${kind}`).join(', ');
}

function describePods({ peakPods, programs: { ending, lasting } }: ImportResult): string {
  const parts: string[] = [];
  if (typeof peakPods === 'number') parts.push(`at most ${peakPods} run at once`);
  else parts.push(`not compared: nothing shows how long the pods of a ${peakPods.join(' or a ')} ran`);
  if (ending > 0) parts.push(`${ending} finish when they did in the recording`);
  if (lasting > 0) parts.push(`${lasting} keep running`);
  return parts.join('; ');
}

function describeNodes({ nodes: { groups, areRecorded, steps } }: ImportResult): string {
  const reason = areRecorded ? 'as recorded' : "enough for the pods' requests";
  const cordons = steps.filter(({ cordon }) => cordon !== undefined).length;
  const others = steps.length - cordons;
  const nodeChanges = `${cordons === 0 ? '' : `; ${cordons} cordoned`}${others === 0 ? '' : `; ${others} steps have others join, or go`}`;
  // Groups that differ only in their zones or labels are counted together.
  const counts = new Map<string, number>();
  for (const group of groups)
    counts.set(describeCapacity(group), (counts.get(describeCapacity(group)) ?? 0) + group.count);
  return `${[...counts].map(([size, count]) => `${count} with ${size}`).join(', ')}: ${reason}${nodeChanges}`;
}

function describeCapacity({ capacity = {} }: NodeGroup): string {
  const { cpu, memory } = { ...defaultCapacity, ...capacity };
  const kib = /^(\d{7,}K|\d{4,}M)i$/.test(memory)
    ? Number.parseInt(memory, 10) * (memory.endsWith('Mi') ? 1024 : 1)
    : undefined;
  return `${cpu} CPUs and ${kib === undefined ? memory : `${Math.round(Number(kib) / 2 ** 19) / 2}Gi`}`;
}
