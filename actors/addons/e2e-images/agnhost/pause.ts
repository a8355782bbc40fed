/** `agnhost pause` does nothing until it is stopped. */

import { defineProgram } from '../../../programs/program.ts';
import { readFlags } from '../go-flags.ts';

export const pause = defineProgram({
  initialState: () => ({}),
  onStart(process) {
    if (readFlags(process, {}) !== undefined) process.log('Paused\nSignals registered');
  },
  onSignal(process) {
    const message = 'exiting because of signal "terminated"\n';
    process.writeFile(process.env.TERMINATION_MESSAGE_PATH || '/dev/termination-log', message);
    process.print(message);
    process.exit(2);
  },
});
