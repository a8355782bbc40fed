/** `agnhost entrypoint-tester` prints its whole command line, and exits. */

import { defineProgram } from '../../../programs/program.ts';

export const entrypointTester = defineProgram({
  initialState: () => ({}),
  onStart(process) {
    process.log(`[${[process.argv0, 'entrypoint-tester', ...process.args].join(' ')}]`);
    process.exit(0);
  },
});
