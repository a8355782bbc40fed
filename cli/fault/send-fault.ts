/** Sends a fault to all hosts, prints what each did, and renews the fault while the command runs. */

import { hostname } from 'node:os';
import { setTimeout as pause } from 'node:timers/promises';
import { type AppliedFault, missingTarget } from '../../faults/commands/begin-fault.ts';
import { describeFault } from '../../faults/commands/describe-fault.ts';
import type { FaultDuration } from '../../faults/commands/fault-arguments.ts';
import { askAllHosts, type FaultClient, type HostAnswers, mainRefusal } from '../../faults/commands/fault-client.ts';
import {
  commandRenewMs,
  type FaultCommand,
  type FaultSpec,
  type TargetName,
} from '../../faults/commands/fault-command.ts';
import type { FaultAnswer } from '../../faults/commands/fault-requests.ts';
import { makeFaultId } from '../../faults/commands/host-faults.ts';
import { optionName } from '../../faults/fault-definition.ts';
import { formOf } from '../../faults/kinds/fault-catalog.ts';
import { formatDuration } from '../../protocol/flags.ts';
import { InputError } from '../../protocol/text/input-error.ts';
import { printLine, printWarning } from '../shared/terminal.ts';

/** The most names of processes and machines on one line. */
const maxNames = 6;

/** Returns the command that starts a fault on the hosts. */
export function makeFaultCommand(fault: FaultSpec, { forMs, isForever }: FaultDuration): FaultCommand {
  return {
    id: makeFaultId(fault),
    fault,
    by: `troupe fault, process ${process.pid} on ${hostname()}`,
    at: Date.now(),
    ...(forMs !== undefined && { forMs }),
    ...(isForever === true && { isForever }),
  };
}

/**
 * Sends a fault to all hosts. Without a duration it is renewed until the signal fires, and then healed.
 *
 * Returns the exit code: 1 if a host does not answer, or refuses what others have done.
 *
 * @throws InputError if a host cannot apply a lasting fault, or if it has no target; then it is in force nowhere
 */
export async function sendFault(hosts: FaultClient, command: FaultCommand, signal: AbortSignal): Promise<number> {
  const replies = await askAllHosts(hosts, { do: 'fault', command });
  const applied = appliedFaults(command, replies);
  const missed = replies.unansweredHosts.length === 0 ? targetError(command.fault, applied) : undefined;
  const refusal = refusalError(command.fault, replies.answers.filter(isAboutParameter));
  if (missed !== undefined || (refusal !== undefined && applied.some(isLasting))) {
    // Otherwise the fault would be half in force, or a mistyped pattern would affect whatever is started there later.
    await askAllHosts(hosts, { do: 'heal', ids: [command.id] });
    throw refusal ?? missed;
  }
  const isHeld = applied.some(isLasting) && command.forMs === undefined && command.isForever !== true;
  printLine(describeOutcome(command, applied));
  for (const line of hostLines(command, replies)) printLine(`  ${line}`);
  for (const caveat of new Set(applied.flatMap(({ caveat }) => caveat ?? []))) printWarning(caveat);
  if (!isHeld) return replies.unansweredHosts.length === 0 && refusal === undefined ? 0 : 1;
  printLine('Ctrl-C heals it; it also expires when this process exits.');
  return keepInForce(hosts, command, signal);
}

/** Returns the answers of the hosts that applied the fault. @throws InputError if none did */
function appliedFaults({ fault }: FaultCommand, { answers, unansweredHosts }: HostAnswers): AppliedFault[] {
  const applied = answers.filter((answer): answer is AppliedFault => 'id' in answer);
  if (applied.length > 0) return applied;
  throw refusalError(fault, answers) ?? noAnswerError(`troupe fault ${optionName(fault.kind)}`, unansweredHosts);
}

/** Returns whether a host has found the target, and refuses something else. */
function isAboutParameter(answer: FaultAnswer): boolean {
  return answer.did === 'refused' && answer.field !== 'fault.whom';
}

/** Returns the main refusal as an error. */
function refusalError({ kind }: FaultSpec, answers: readonly FaultAnswer[]): InputError | undefined {
  const refusal = mainRefusal(answers);
  const file = `troupe fault ${optionName(kind)}`;
  return refusal && new InputError([{ file, what: refusal.what, fix: refusal.fix }]);
}

function noAnswerError(file: string, silent: readonly string[]): InputError {
  const what = silent.length === 0 ? 'the cluster has no running host' : `no answer from ${silent.join(', ')}`;
  return new InputError([{ file, what, fix: 'check with troupe cluster hosts that they are running and reachable' }]);
}

/** Returns whether a fault continues on a host after its answer. */
function isLasting({ did }: AppliedFault): boolean {
  return did !== 'done';
}

/** Returns whether a fault has processes or machines as its target. Those may not exist. */
function hasTarget(fault: FaultSpec): fault is Extract<FaultSpec, TargetName> {
  return 'whom' in fault;
}

/** Returns the error for a fault whose target no host knows. */
function targetError(fault: FaultSpec, applied: readonly AppliedFault[]): InputError | undefined {
  const { what, fix = '' } = missingTarget(fault, applied) ?? {};
  return what === undefined
    ? undefined
    : new InputError([{ file: `troupe fault ${optionName(fault.kind)}`, what, fix }]);
}

/** Describes in one line what was done. */
function describeOutcome({ id, fault, forMs, isForever }: FaultCommand, applied: readonly AppliedFault[]): string {
  const description = describeFault(fault);
  if (!applied.some(isLasting)) {
    const touched = applied.reduce((sum, one) => sum + one.touched, 0);
    return `${description}: ${hasTarget(fault) ? joinNames(applied.flatMap(({ met }) => met)) : touched}`;
  }
  const lasts = forMs !== undefined ? `for ${formatDuration(forMs)}` : isForever ? 'until it is healed' : undefined;
  return [description, id, lasts].filter((part) => part !== undefined).join('  ');
}

/** Yields a line for each host if there are several; for a single host only a refusal or a missing answer. */
function* hostLines({ fault }: FaultCommand, { answers, unansweredHosts }: HostAnswers): Generator<string> {
  const isOne = answers.length + unansweredHosts.length === 1;
  for (const answer of answers) {
    if (answer.did === 'refused' && !isAboutParameter(answer)) yield `${answer.host}: no target here`;
    else if (answer.did === 'refused') yield `${answer.host}: refused: ${answer.what}; ${answer.fix}`;
    else if ('id' in answer && !isOne) yield `${answer.host}: ${describeHostOutcome(fault, answer)}`;
  }
  if (unansweredHosts.length > 0) yield `no answer: ${unansweredHosts.join(', ')}`;
}

function describeHostOutcome(fault: FaultSpec, { did, met }: AppliedFault): string {
  if ((hasTarget(fault) || formOf(fault.kind) === 'cloud') && met.length === 0) return 'no target here';
  const status = { begun: 'in force', done: 'done', known: 'in force', healed: 'healed', over: 'over' }[did];
  return met.length === 0 ? status : `${status}: ${joinNames(met)}`;
}

function joinNames(names: readonly string[]): string {
  const more = names.length - maxNames;
  return more <= 0 ? names.join(', ') : `${names.slice(0, maxNames).join(', ')} and ${more} more`;
}

/** Renews a fault until the signal fires, also on hosts that join meanwhile. Then heals it; returns the exit code. */
async function keepInForce(hosts: FaultClient, command: FaultCommand, signal: AbortSignal): Promise<number> {
  let silentBefore = '';
  while (await waitForRenewal(signal)) {
    const { answers, unansweredHosts } = await askAllHosts(hosts, { do: 'fault', command });
    if (answers.some(({ did }) => did === 'healed')) {
      printLine('it was healed by another command');
      return 0;
    }
    if (answers.length === 0) throw noAnswerError(`troupe fault ${optionName(command.fault.kind)}`, unansweredHosts);
    const silentNow = unansweredHosts.join(', ');
    if (silentNow !== silentBefore)
      printLine(silentNow === '' ? 'all hosts are responding again' : `no answer: ${silentNow}`);
    silentBefore = silentNow;
  }
  const { answers, unansweredHosts } = await askAllHosts(hosts, { do: 'heal', ids: [command.id] });
  const touched = answers.flatMap((answer) => (answer.did === 'heal' ? answer.healed : []));
  printLine(`healed  ${command.id}  touched ${touched.reduce((sum, one) => sum + one.touched, 0)}`);
  if (unansweredHosts.length > 0) printLine(`  no answer: ${unansweredHosts.join(', ')}; the fault will expire there`);
  return unansweredHosts.length === 0 ? 0 : 1;
}

/** Waits until the fault must be renewed. Returns false if the signal has fired. */
async function waitForRenewal(signal: AbortSignal): Promise<boolean> {
  await pause(commandRenewMs, undefined, { signal }).catch(() => {});
  return !signal.aborted;
}
