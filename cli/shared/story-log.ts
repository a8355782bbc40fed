/** Writes what happens in the run of a story to a log, with the times of the run. */

import type { Log } from '../../deploy/log/log.ts';
import { RunLog } from '../../deploy/log/run-log.ts';
import type { Recorder } from '../../engine/core/recorder.ts';
import type { Engine } from '../../engine/engine.ts';
import type { RunObserver } from '../../story/play/run-observer.ts';
import type { RunReporter } from '../../story/play/run-reporter.ts';

/** The log of one run. */
export class StoryLog implements RunObserver {
  readonly #log: Log;
  #run: RunLog | undefined;

  constructor(log: Log) {
    this.#log = log;
  }

  /** Begins to write what actors log and record. */
  begin(engine: Engine): Recorder {
    const run = new RunLog(engine, this.#log);
    this.#run = run;
    return {
      logged: (...line) => run.logged(...line),
      reported: (...evidence) => run.reported(...evidence),
      sent: (...message) => run.sent(...message),
      faultReported: (what, _atMs, boundary) => {
        if (boundary?.is === 'end') run.write(`fault ends: ${what}`);
      },
    };
  }

  /** Returns a reporter whose faults are written, too. */
  reportingTo(reporter: RunReporter): RunReporter {
    return {
      ...reporter,
      actionDone: (action) => {
        for (const { what } of action.faults) this.#run?.write(`fault: ${what}`);
        reporter.actionDone?.(action);
      },
    };
  }
}
