/** Stands for `clients.ts` in browsers, where no adapter can run. */

import { defineBuiltIn } from '../built-in-program.ts';
import { giveUp } from './call-results.ts';
import type * as Original from './clients.ts';
import type { ClientsState } from './state.ts';

export const checkingClients = defineBuiltIn<ClientsState, number>({
  name: 'clients',
  runsIn: ({ workload }) => workload.clients !== undefined,
  onStart: (process) => giveUp(process, 'an adapter cannot run in a browser: run the story with "troupe run"'),
}) satisfies typeof Original.checkingClients;
