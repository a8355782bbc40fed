/** `troupe fault list` and `troupe fault heal`: lists the active faults of all hosts, and heals them. */

import { askAllHosts, type ClusterFault, type FaultClient, mergeFaults } from '../../faults/commands/fault-client.ts';
import type { FaultAnswer } from '../../faults/commands/fault-requests.ts';
import { formatDuration } from '../../protocol/flags.ts';
import { closestWord } from '../../protocol/spelling.ts';
import { InputError } from '../../protocol/text/input-error.ts';
import { formatColumns } from '../shared/columns.ts';
import { printJson, printLine } from '../shared/terminal.ts';

type FaultList = Extract<FaultAnswer, { did: 'faults' }>;
type HealReply = Extract<FaultAnswer, { did: 'heal' }>;

const columns = ['ID', 'FAULT', 'ENDS', 'AFFECTED', 'HOSTS', 'BY'] as const;

/** Prints all active faults as a table, or as JSON with one object per line. Returns the exit code. */
export async function listFaults(hosts: FaultClient, isJson: boolean): Promise<number> {
  const { answers, unansweredHosts } = await askAllHosts(hosts, { do: 'faults' });
  const faults = mergeFaults(answers.filter((answer): answer is FaultList => answer.did === 'faults'));
  if (isJson) for (const fault of faults) printJson(JSON.stringify(fault));
  else if (faults.length === 0) printLine('no active faults');
  else for (const line of formatFaults(faults, answers.length + unansweredHosts.length)) printLine(line);
  if (unansweredHosts.length > 0 && !isJson) printLine(`no answer: ${unansweredHosts.join(', ')}`);
  return unansweredHosts.length === 0 ? 0 : 1;
}

function formatFaults(faults: readonly ClusterFault[], hosts: number): string[] {
  const rows = faults.map((fault) => [
    fault.id,
    fault.words,
    describeEnd(fault),
    String(fault.touched),
    `${fault.hosts.length}/${hosts}`,
    fault.by,
  ]);
  return formatColumns([columns, ...rows]);
}

function describeEnd({ leftMs, isForever }: ClusterFault): string {
  if (leftMs !== undefined) return `in ${formatDuration(Math.ceil(leftMs / 1000) * 1000)}`;
  return isForever === true ? 'when healed' : 'with its command';
}

/** Heals the faults with these ids, or all. Returns the exit code. @throws InputError if an id is unknown */
export async function healFaults(hosts: FaultClient, ids: readonly string[] | 'all'): Promise<number> {
  const before = await askAllHosts(hosts, { do: 'faults' });
  const faultLists = before.answers.filter((answer): answer is FaultList => answer.did === 'faults');
  const inForce = mergeFaults(faultLists).map(({ id }) => id);
  if (ids !== 'all' && before.unansweredHosts.length === 0) {
    const missing = ids.find((id) => !inForce.includes(id));
    if (missing !== undefined) throw unknownFault(missing, inForce);
  }
  const request = ids === 'all' ? ({ do: 'heal', all: true } as const) : ({ do: 'heal', ids } as const);
  const { answers, unansweredHosts } = await askAllHosts(hosts, request);
  const healReplies = answers.filter((answer): answer is HealReply => answer.did === 'heal');
  const healed = mergeFaults(healReplies.map(({ host, healed }) => ({ host, faults: healed })));
  for (const { id, words, touched } of healed) printLine(`healed  ${words}  ${id}  touched ${touched}`);
  if (healed.length === 0) printLine('no active faults to heal');
  if (unansweredHosts.length > 0)
    printLine(
      `no answer: ${unansweredHosts.join(', ')}; the faults end there when they expire, or when those hosts reconnect`,
    );
  return unansweredHosts.length === 0 ? 0 : 1;
}

function unknownFault(id: string, inForce: readonly string[]): InputError {
  const close = closestWord(id, inForce);
  const alternatives =
    inForce.length === 0 ? 'there are no active faults' : `the active faults are ${inForce.join(', ')}`;
  const fix = close === undefined ? alternatives : `did you mean "${close}"?`;
  return new InputError([{ file: 'troupe fault heal', what: `there is no active fault "${id}"`, fix }]);
}
