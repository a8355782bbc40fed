/**
 * The faults of one host: accepts commands, applies them to the host's own actors, and ends each fault when its time is
 * over.
 *
 * Every host of a cluster keeps all lasting faults, even those that do not affect it. So a host that joins later, or
 * was away, gets them from any other host (`nats-faults.ts`). Each host ends its faults by itself: it needs neither the
 * commander nor NATS for that.
 */

import type { Engine } from '../../engine/engine.ts';
import { deepEqual } from '../../protocol/deep-equal.ts';
import type { ClientFaults } from '../client-faults.ts';
import { type ClusterInventory, parseFaultTarget } from '../cluster-inventory.ts';
import { type ActiveFault, EngineFaults, type FaultContext, type SharedCounter } from '../fault-context.ts';
import { FaultError } from '../fault-error.ts';
import type { FaultTarget } from '../fault-target.ts';
import { checkFields, fieldFormats, makeRequired } from '../field-formats.ts';
import { faultCatalog } from '../kinds/fault-catalog.ts';
import { checkPower, matchProcesses, suggestName } from '../match-targets.ts';
import { type RealTime, scheduleAt, systemTime } from '../schedule-at.ts';
import { isOnApiPath } from './api-path.ts';
import { type AimedFault, applyFault, isInstant, readFault } from './apply-fault.ts';
import { describeFault } from './describe-fault.ts';
import { commandLeaseMs, type FaultCommand, type FaultSpec, type FoundPods } from './fault-command.ts';
import type { FaultAnswer, FaultCommandOutcome, FaultReport } from './fault-requests.ts';
import { parseFaultCommand } from './parse-command.ts';

/** The options of a host's faults. */
export interface HostFaultsOptions {
  readonly engine: Engine;
  /** This host's name in the inventory. */
  readonly host: string;
  /** Returns the current inventory of names that faults can use. */
  readonly inventory: () => ClusterInventory;
  /** Absent in a cluster that is one process. */
  readonly acrossHosts?: AcrossHosts;
  readonly time?: RealTime;
  /** Calls a function at a time of the run (ms since its Unix epoch); by default `scheduleAt`, along the wall clock. */
  readonly callAt?: (atMs: number, call: () => void) => () => void;
  /** Chooses where a fault has a choice; by real chance by default, since what it chooses is an input of the run. */
  readonly random?: () => number;
  /** The faults of the clients of this host's gateway. */
  readonly clientFaults?: ClientFaults;
  /** Called with a sentence when a fault begins and ends. */
  readonly log?: (line: string) => void;
}

/** What one of several hosts needs beyond a single process; see `across-hosts.ts`. */
export interface AcrossHosts {
  /** Returns what a fault does differently because there are several hosts. @throws FaultError */
  check(inventory: ClusterInventory, fault: AimedFault, command: FaultCommand): string | undefined;
  counterOf(name: string): SharedCounter;
  /** Answers the requests about counters; undefined for any other. @throws FaultError */
  answer(request: Record<string, unknown>, inventory: () => ClusterInventory): FaultAnswer | undefined;
}

/** A fault that was applied to the actors of this host. */
interface FaultOnHost extends ActiveFault {
  /** Where no target was found: an existing address close to the one in the command. */
  readonly near?: string;
  readonly caveat?: string | undefined;
}

/** A fault that is in force. */
interface FaultInForce {
  readonly command: FaultCommand;
  readonly activeFault: FaultOnHost;
  /** ms since the Unix epoch, on the clock of the run. */
  readonly endsAtMs?: number;
  /** On the clock of real time, in ms. */
  leaseEndsAt?: number;
  cancelEnd?: () => void;
  cancelLease?: () => void;
}

/** A fault that is over. It does not begin again when its command is repeated. */
interface EndedFault {
  readonly command: FaultCommand;
  readonly is: 'done' | 'healed' | 'over';
  readonly activeFault: FaultOnHost;
}

/** How many ended faults are remembered; the oldest are forgotten first. */
const endedFaultsMax = 1_000;
/** How many processes or machines an answer lists. */
const listedTargetsMax = 20;

/** The faults of one host. */
export class HostFaults {
  readonly host: string;
  readonly #options: HostFaultsOptions;
  readonly #engine: Engine;
  readonly #time: RealTime;
  readonly #inForce: EngineFaults;
  readonly #activeFaults = new Map<string, FaultInForce>();
  readonly #ended = new Map<string, EndedFault>();

  constructor(options: HostFaultsOptions) {
    this.host = options.host;
    this.#options = options;
    this.#engine = options.engine;
    this.#time = options.time ?? systemTime;
    this.#inForce = new EngineFaults(options.engine);
  }

  /** Answers a request from outside. A request that cannot be carried out is refused, and then nothing was done. */
  answer(request: unknown): FaultAnswer {
    try {
      return this.#handleRequest(request);
    } catch (error) {
      if (!(error instanceof FaultError)) throw error;
      const { field, what, fix } = error;
      return { host: this.host, did: 'refused', field, what, fix };
    }
  }

  /** Returns the faults in force, oldest first. */
  inForce(): FaultReport[] {
    return [...this.#activeFaults.values()].map((one) => this.#report(one));
  }

  /** Returns the IDs of the faults that ended here by command or because their time was over. */
  get endedFaultIds(): string[] {
    return [...this.#ended].filter(([, { is }]) => is !== 'done').map(([id]) => id);
  }

  /**
   * Begins the faults that another host has in force, for the time that is left, and ends those that have ended there.
   *
   * A fault whose lease is nearly over is not begun: its commander may be gone.
   */
  adoptFrom(faults: readonly FaultReport[], past: readonly string[]): void {
    for (const id of past) if (this.#activeFaults.has(id)) this.#end(id, 'healed', 'it ended on another host');
    for (const { words, touched, met, leftMs, leaseLeftMs, ...command } of faults) {
      if (this.#activeFaults.has(command.id) || this.#ended.has(command.id)) continue;
      if (leaseLeftMs !== undefined && leaseLeftMs < commandLeaseMs / 2) continue;
      try {
        this.#begin(
          parseFaultCommand(command, () => command.id),
          leftMs,
          leaseLeftMs,
        );
      } catch (error) {
        if (!(error instanceof FaultError)) throw error;
        // Its target may be a machine of a node group that is new, or gone.
        if (error.field === 'fault.whom' && (this.#options.inventory().groups?.size ?? 0) > 0) continue;
        this.#log(`the fault "${words}" (${command.id}) of another host cannot be applied here: ${error.message}`);
      }
    }
  }

  /** Returns what applying a fault here needs. `counter` names one that several hosts share for it. */
  contextFor(counter: string | undefined): FaultContext {
    const { engine, host, inventory, clientFaults, acrossHosts, random = realChance } = this.#options;
    const shared = counter === undefined ? undefined : acrossHosts?.counterOf(counter);
    return { engine, host, inventory: inventory(), inForce: this.#inForce, random, clientFaults, counter: shared };
  }

  /** Cancels all timers. What is in force stays in force. */
  stop(): void {
    for (const fault of this.#activeFaults.values()) cancelTimers(fault);
    this.#activeFaults.clear();
  }

  #handleRequest(request: unknown): FaultAnswer {
    const fields = (typeof request === 'object' && request !== null ? request : {}) as Record<string, unknown>;
    const { host } = this;
    switch (fields.do) {
      case 'fault':
        return this.#handleCommand(parseFaultCommand(fields.command, makeFaultId));
      case 'heal':
        return this.#heal(fields);
      case 'faults':
        return { host, did: 'faults', faults: this.inForce(), past: this.endedFaultIds };
      case 'find':
        return { host, did: 'find', found: this.#findPods(fields.pods) };
    }
    const answer = this.#options.acrossHosts?.answer(fields, this.#options.inventory);
    if (answer !== undefined) return answer;
    throw new FaultError('do', `is ${JSON.stringify(fields.do)}`, 'ask for "fault", "heal", "faults" or "find"');
  }

  #findPods(names: unknown): FoundPods {
    checkFields('find', { pods: names }, { pods: makeRequired(fieldFormats.places) });
    const { engine, host, inventory } = this.#options;
    const scope = { engine, host, inventory: inventory() };
    return Object.fromEntries(
      [names as string | string[]]
        .flat()
        .map((whom) => [whom, matchProcesses(scope, parseFaultTarget(scope.inventory, whom, 'find.pods'))]),
    );
  }

  #handleCommand(command: FaultCommand): FaultAnswer {
    const { id, fault } = command;
    const existing = this.#activeFaults.get(id) ?? this.#ended.get(id);
    if (existing !== undefined && !deepEqual(existing.command.fault, fault)) {
      const fix = 'give each fault a unique id, or omit it';
      throw new FaultError('command.id', `"${id}" is another fault: ${describeFault(existing.command.fault)}`, fix);
    }
    if (existing === undefined) {
      const activeFault = this.#begin(command, command.forMs, undefined);
      return this.#answerFor(command, activeFault, this.#activeFaults.has(id) ? 'begun' : 'done');
    }
    if ('is' in existing) return this.#answerFor(command, existing.activeFault, existing.is);
    if (existing.leaseEndsAt !== undefined) this.#renewLease(existing, commandLeaseMs);
    return this.#answerFor(command, existing.activeFault, 'known');
  }

  #begin(command: FaultCommand, forMs: number | undefined, leaseLeftMs: number | undefined): FaultOnHost {
    const { id, fault } = command;
    const { acrossHosts } = this.#options;
    const context = this.contextFor(command.counter);
    const aimedFault = readFault(context.inventory, fault);
    const isOver = isInstant(aimedFault);
    if (isOver) checkInstant(command);
    const caveat = acrossHosts?.check(context.inventory, aimedFault, command);
    const activeFault = { ...applyHere(context, command, aimedFault, forMs), caveat };
    if (isOver) {
      if (activeFault.affectedCount() > 0) this.#engine.reportFault(describeFault(fault), { id, is: 'once', fault });
      this.#remember(id, { command, activeFault, is: 'done' });
      if (fault.kind === 'restart') this.#endRestarted();
      this.#log(`${describeFault(fault)}: ${activeFault.affectedCount()} here (${id}, by ${command.by})`);
      return activeFault;
    }
    this.#engine.reportFault(describeFault(fault), {
      id,
      is: 'begin',
      fault,
      ...(isOnApiPath(aimedFault) && { isOnApiPath: true }),
    });
    const endsAtMs = forMs === undefined ? undefined : this.#engine.now() + forMs;
    const inForce: FaultInForce = {
      command,
      activeFault,
      ...(endsAtMs !== undefined && { endsAtMs }),
    };
    this.#activeFaults.set(id, inForce);
    if (endsAtMs !== undefined) this.#endAt(id, inForce, endsAtMs);
    if (endsAtMs === undefined ? command.isForever !== true : command.isLeased === true)
      this.#renewLease(inForce, leaseLeftMs ?? commandLeaseMs);
    this.#log(`begins: ${describeFault(fault)} (${id}, by ${command.by})`);
    return activeFault;
  }

  /** Ends the faults that a restart has ended. Other hosts learn it from this one. */
  #endRestarted(): void {
    for (const [id, { activeFault }] of [...this.#activeFaults])
      if (activeFault.isEndedByRestart?.()) this.#end(id, 'healed', 'it was restarted');
  }

  #endAt(id: string, fault: FaultInForce, endsAtMs: number): void {
    const end = () => this.#end(id, 'over', 'it expired');
    const { callAt = (atMs, call) => scheduleAt(this.#engine, this.#time, atMs, call) } = this.#options;
    fault.cancelEnd = callAt(endsAtMs, end);
  }

  /** Keeps a fault in force for `forMs` of real time. */
  #renewLease(fault: FaultInForce, forMs: number): void {
    fault.cancelLease?.();
    fault.leaseEndsAt = this.#time.now() + forMs;
    // Not remembered as `over`: a commander that was only cut off from this host can continue its fault.
    const end = () => this.#end(fault.command.id, undefined, 'its command stopped renewing it');
    fault.cancelLease = this.#time.wait(forMs, end);
  }

  #end(id: string, is: 'healed' | 'over' | undefined, why: string): void {
    const fault = this.#activeFaults.get(id);
    if (fault === undefined) return;
    const { command, activeFault } = fault;
    this.#activeFaults.delete(id);
    if (is !== undefined) this.#remember(id, { command, activeFault, is });
    activeFault.end();
    const words = describeFault(command.fault);
    const text = `${words}: ended, since ${why}; it has affected ${activeFault.affectedCount()}`;
    this.#engine.reportFault(text, { id, is: 'end', fault: command.fault });
    cancelTimers(fault);
    this.#log(`ends: ${words} (${id}): ${why}`);
  }

  #heal({ ids, all }: Record<string, unknown>): FaultAnswer {
    const isList = Array.isArray(ids) && ids.every((id) => typeof id === 'string');
    if (all !== true && !isList) throw new FaultError('ids', 'is missing', 'give a list of ids, or "all": true');
    const healIds = all === true ? [...this.#activeFaults.keys()] : [...new Set(ids as string[])];
    const healed: FaultReport[] = [];
    // The messages that a hold releases must not meet the faults that end with it.
    const isHold = (id: string) => this.#activeFaults.get(id)?.command.fault.kind === 'hold';
    for (const id of healIds.sort((a, b) => Number(isHold(a)) - Number(isHold(b)))) {
      const fault = this.#activeFaults.get(id);
      if (fault === undefined) continue;
      this.#end(id, 'healed', 'it was healed');
      healed.push(this.#report(fault));
    }
    const unknown = healIds.filter((id) => !this.#ended.has(id));
    return { host: this.host, did: 'heal', healed, unknown };
  }

  #remember(id: string, ended: EndedFault): void {
    this.#ended.set(id, ended);
    const [oldest] = this.#ended.keys();
    if (this.#ended.size > endedFaultsMax && oldest !== undefined) this.#ended.delete(oldest);
  }

  #answerFor({ id, fault }: FaultCommand, activeFault: FaultOnHost, did: FaultCommandOutcome): FaultAnswer {
    const { targets, near, caveat, missingEnds = [] } = activeFault;
    const words = describeFault(fault);
    const affected = {
      met: targets.slice(0, listedTargetsMax),
      ...(near !== undefined && { near }),
      ...(missingEnds.length > 0 && { missingEnds }),
      ...(caveat !== undefined && { caveat }),
    };
    return { host: this.host, did, id, words, touched: activeFault.affectedCount(), ...affected };
  }

  #report({ command, activeFault, endsAtMs, leaseEndsAt }: FaultInForce): FaultReport {
    return {
      ...command,
      words: describeFault(command.fault),
      touched: activeFault.affectedCount(),
      met: activeFault.targets.slice(0, listedTargetsMax),
      ...(endsAtMs !== undefined && { leftMs: Math.max(0, endsAtMs - this.#engine.now()) }),
      ...(leaseEndsAt !== undefined && { leaseLeftMs: Math.max(0, leaseEndsAt - this.#time.now()) }),
    };
  }

  #log(line: string): void {
    this.#options.log?.(line);
  }
}

function cancelTimers({ cancelEnd, cancelLease }: FaultInForce): void {
  cancelEnd?.();
  cancelLease?.();
}

const realChance = () => (crypto.getRandomValues(new Uint32Array(1))[0] ?? 0) / 2 ** 32;

/** Applies a fault to the actors of this host. @throws FaultError; then nothing was done */
function applyHere(
  context: FaultContext,
  { id, fault }: FaultCommand,
  aimedFault: AimedFault,
  forMs: number | undefined,
): FaultOnHost {
  const activeFault = applyFault(context, aimedFault, { id, forMs });
  const { targets, missingEnds = [] } = activeFault;
  const isTargetMissing = 'whom' in fault && targets.length === 0;
  if (isTargetMissing) checkPower(context, aimedFault.aimedAt as FaultTarget, fault.whom);
  const [missingName] = isTargetMissing ? [fault.whom] : missingEnds;
  const near = missingName === undefined ? undefined : suggestName(context, missingName);
  return { ...activeFault, ...(near !== undefined && { near }) };
}

/** Checks that a fault that is over at once has no duration. @throws FaultError */
function checkInstant({ fault, forMs, isForever }: FaultCommand): void {
  if (forMs === undefined && isForever !== true) return;
  const field = forMs !== undefined ? 'command.forMs' : 'command.isForever';
  const why =
    faultCatalog[fault.kind].endedBy === 'restart'
      ? 'a crashed process is restarted automatically'
      : `a ${fault.kind} is instantaneous`;
  throw new FaultError(field, why, 'omit the duration');
}

/** Returns a new ID that says what the fault is: `cut-4f1a9c`. */
export function makeFaultId(fault: FaultSpec): string {
  const digits = Math.floor(realChance() * 16 ** 6).toString(16);
  return `${fault.kind}-${digits.padStart(6, '0')}`;
}
