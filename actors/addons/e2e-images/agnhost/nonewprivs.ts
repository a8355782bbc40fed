/** `agnhost nonewprivs` prints its effective user. So does `nnp` of the image `nonewprivs`, which is setuid root. */

import { defineProgram } from '../../../programs/program.ts';

function printUser(isSetuid: boolean) {
  return defineProgram({
    initialState: () => ({}),
    onStart(process) {
      const { uid, canEscalate } = process.user;
      process.log(`Effective uid: ${isSetuid && canEscalate ? 0 : uid}`);
      process.exit(0);
    },
  });
}

export const nonewprivs = printUser(false);
export const nnp = printUser(true);
