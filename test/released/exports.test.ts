/** Goal: the values that 0.4.0 exports are still values, with all their members. `exported-names.ts` has the types. */

import { expect, test } from 'vitest';
import * as testing from '../../cli/testing-api.ts';
import * as actors from '../../cluster/addons/actors-api.ts';

test.each([
  [
    'troupe/actors',
    actors,
    `actions amountsOf applyChanges defineActor defineAddon defineProgram delays findUntoleratedTaint guards makeStore
     checkLinearizability podRequests setup startInformer startLeaderElection testActor`,
  ],
  ['api', actors.api, 'get list create replace patch delete targetOf'],
  ['workQueue', actors.workQueue, 'make add addAfter addRateLimited get done forget length moveDue nextDueMs'],
  ['flag', actors.flag, 'bool choice duration integer list number text'],
  ['troupe/testing', testing, 'cluster InputError RefusedError RestError testController Unmet up'],
])('%s has the functions of 0.4.0', (_, exported, names) => {
  const isFunction = (name: string) => typeof (exported as Record<string, unknown>)[name] === 'function';
  expect(names.split(/\s+/).filter((name) => !isFunction(name))).toEqual([]);
});
