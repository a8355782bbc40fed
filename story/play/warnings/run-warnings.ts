/** Follows a run for what its verdict does not tell: workloads that never came up, stuck clients, and crashes. */

import type { Evidence } from '../../../protocol/evidence.ts';
import type { Pod } from '../../../protocol/objects.ts';
import { mergeAssertions, type ProgramAssertion } from '../../../protocol/program-assertions.ts';
import type { AddonModule } from '../../../runtimes/modules/addon-module.ts';
import type { RunOutcome, RunWarning } from '../../outcome.ts';
import type { ClusterView } from '../cluster-view.ts';
import { CrashLogs } from './crash-logs.ts';
import { Panics } from './panics.ts';
import { StuckClients } from './stuck-clients.ts';
import { UnreachedServers } from './unreached-servers.ts';
import { type EndOfRun, findUnserved } from './unserved-workloads.ts';
import { isCrash, WorkloadHistories } from './workload-histories.ts';

/** Says why a claim that has held proves nothing. */
export function describeUnchecked(claim: string, why: string): string {
  return `"${claim}" checked nothing: ${why}`;
}

/** It only observes: the run is the same without it. */
export class RunWarnings {
  readonly workloads = new WorkloadHistories();
  readonly crashLogs = new CrashLogs();
  readonly panics = new Panics();
  readonly servers = new UnreachedServers();
  readonly clients: StuckClients;
  /** Those about steps and claims, until now. */
  readonly added: RunWarning[] = [];
  private assertions: readonly ProgramAssertion[] = [];

  constructor(modules: readonly AddonModule[] = []) {
    this.clients = new StuckClients(modules);
  }

  /** Adds a warning about a step. */
  add(warning: RunWarning): void {
    this.added.push(warning);
  }

  /** Adds a warning about a claim or an expectation that has held, if there is a reason why that proves nothing. */
  addUnchecked(claim: string, why: string | undefined, name: 'no-subject' | 'unchecked' = 'no-subject'): void {
    if (why !== undefined) this.add({ name, text: describeUnchecked(claim, why), claim });
  }

  /** `atMs` and `startMs` are times of the engine's clock. */
  handleEvidence(address: string, evidence: Evidence, atMs: number, startMs: number): void {
    if (evidence.type === 'program.logged') this.crashLogs.noteOwnProgram(address);
    else if (evidence.type === 'program.panicked') this.panics.add(address, evidence, atMs - startMs);
    else if (evidence.type === 'server.awaited') this.servers.handleWait(evidence, atMs);
    else if (evidence.type === 'program.asserted')
      this.assertions = mergeAssertions([...this.assertions, ...evidence.assertions]);
  }

  handlePod(view: ClusterView, now: Pod | undefined, before: Pod | undefined): void {
    const exits = this.workloads.handleChange(view, now, before);
    if (now === undefined) {
      if (before !== undefined) this.crashLogs.handleDeletion(before);
      return;
    }
    for (const exit of exits)
      if (isCrash(now, exit))
        this.crashLogs.handleCrash(this.workloads.ofPod(now.metadata.uid)?.title ?? '', now, exit);
  }

  /** Returns the parts of an outcome. A story that has failed says itself what was not ready. */
  find(context: EndOfRun, hasPassed: boolean): Pick<RunOutcome, 'warnings' | 'crashLogs' | 'assertions'> {
    const warnings = [
      ...this.added,
      ...(hasPassed ? findUnserved(context, this.workloads) : []),
      ...this.servers.find(context.engine.now()),
      ...this.clients.find(),
    ];
    const crashLogs = hasPassed ? [] : this.crashLogs.latest;
    const { assertions } = this;
    return {
      ...(warnings.length > 0 && { warnings }),
      ...(crashLogs.length > 0 && { crashLogs }),
      ...(assertions.length > 0 && { assertions }),
    };
  }
}
