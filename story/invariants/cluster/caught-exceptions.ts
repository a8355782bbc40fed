/**
 * Reports every exception that a component caught. Only one request or one object suffers from it, but what the cluster
 * does with it is wrong.
 */

import { exceptionCaught } from '../../../protocol/caught-exception.ts';
import type { Invariant } from './invariant.ts';

export const caughtExceptions: Invariant = {
  name: 'no request and no object ends in an exception',
  checks: 'every exception that a component catches: it fails only one request, but the response is wrong',
  watch: (_context, { checked, violated }) => ({
    logged: (address, message, fields = {}) => {
      if (message !== exceptionCaught) return;
      checked();
      violated(`${address} could not ${fields.task}: ${fields.error}`);
    },
  }),
};
