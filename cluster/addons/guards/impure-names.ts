/** What the code of an add-on must not use, because a seed would no longer be one run, and what it has instead. */

/** Why something is refused, and what to write instead. */
export interface Impurity {
  readonly why: string;
  readonly fix: string;
  readonly programFix?: string | undefined;
}

/** Returns the fix for the author of a program, who has `process` where an actor has `self`. */
export function programFixOf({ fix, programFix }: Omit<Impurity, 'why'>): string {
  return programFix ?? fix.replaceAll('self.', 'process.');
}

export const realClock: Impurity = {
  why: 'reads the real clock, which differs in each run',
  fix: 'use self.now() for timestamps and self.monotonic() for durations',
};

export const realChance: Impurity = { why: 'gives other values in each run', fix: 'use self.random()' };

const orAsProgram = 'or run the code unchanged as a Node.js program (workload.node)';

export const realTimer: Impurity = {
  why: 'waits in real time, outside the simulation',
  fix: `wait with "after" in the statechart, ${orAsProgram}`,
  programFix: `use process.setTimer(), ${orAsProgram}`,
};

export const realPromise: Impurity = {
  why: 'settles after the step has ended',
  fix: `send a request, whose reply arrives as an event, ${orAsProgram}`,
  programFix: `start the work with a note, and continue in the handler that gets its result, ${orAsProgram}`,
};

export const outside: Impurity = {
  why: 'reaches outside the simulation',
  fix: `use messages for the network, self.disk for files and flags for settings, import data as JSON, ${orAsProgram}`,
  programFix: `use the process that each handler gets, import data as JSON, ${orAsProgram}`,
};
