/** The XState actors of all processes and worker threads of a container, and the copies of their contexts. */

import type { StatechartStep } from '../../protocol/program-statecharts.ts';
import type { ValueChanges } from './statecharts/value-changes.ts';
import { type UncopiedRead, ValueMirror } from './statecharts/value-mirror.ts';

/** Whatever runs JavaScript. */
export interface Reporter {
  readonly hasEnded: boolean;
}

interface ReporterActors {
  /** What the names of its actors begin with, so that they differ from those of the others. */
  readonly prefix: string;
  readonly mirror: ValueMirror;
  /** The last steps of those that run. */
  readonly running: Map<string, StatechartStep>;
}

/** Its fields are a part of the run's state, so that a checkpoint has them. The contexts are in no trace. */
export class ContainerContexts {
  private readonly reporters = new Map<Reporter, ReporterActors>();
  private count = 0;

  apply(reporter: Reporter, changes: ValueChanges): void {
    this.#actorsOf(reporter).mirror.apply(changes);
  }

  /** Returns a step with the name that its actor has in the container. */
  note(reporter: Reporter, given: StatechartStep): StatechartStep {
    const { prefix, running } = this.#actorsOf(reporter);
    const step = { ...given, actor: prefix + given.actor };
    const { actor, machine, value, status } = step;
    if (status !== 'active') running.delete(actor);
    else running.set(actor, { actor, machine, value, status: 'stopped', event: { type: 'xstate.stop' } });
    return step;
  }

  /** Reports a last step for the actors whose process or thread has ended. Claims see their contexts until then. */
  stopEnded(report: (step: StatechartStep) => void): void {
    for (const [reporter, { running }] of this.reporters) {
      if (!reporter.hasEnded) continue;
      for (const step of running.values()) report(step);
      this.reporters.delete(reporter);
    }
  }

  #actorsOf(reporter: Reporter): ReporterActors {
    return this.reporters.getOrInsertComputed(reporter, () => ({
      prefix: ++this.count === 1 ? '' : `${this.count}:`,
      mirror: new ValueMirror(),
      running: new Map(),
    }));
  }

  contextOf(actor: string): unknown {
    const { prefix = '', mirror } = [...this.reporters.values()].findLast((one) => actor.startsWith(one.prefix)) ?? {};
    return (mirror?.value as Map<string, unknown> | undefined)?.get(actor.slice(prefix.length));
  }

  /** Returns whether any context has changed in place since the last call. */
  takeIsEdited(): boolean {
    return this.reporters.values().reduce((isEdited, { mirror }) => mirror.takeIsEdited() || isEdited, false);
  }

  get hasUncopiedRead(): boolean {
    return this.reporters.values().some(({ mirror }) => mirror.hasUncopiedRead);
  }

  /** Returns the first use of something uncopied since the last call. Its path begins with the actor, if it has one. */
  takeUncopiedRead(): UncopiedRead | undefined {
    const reads = [...this.reporters.values()].flatMap(({ prefix, mirror }) => {
      const read = mirror.takeUncopiedRead();
      return read ? { ...read, path: read.path.map((key, i) => (i === 0 ? prefix + key : key)) } : [];
    });
    return reads[0];
  }
}
