/** The one entry for all faults that users' add-ons define. */

import { beginAddonFault } from '../addon-faults.ts';
import { defineFault } from '../fault-definition.ts';
import { readAssignments } from '../field-formats.ts';

export const addonFaults = {
  inject: defineFault({
    says: 'Injects a fault that an add-on defines.',
    aim: 'add-ons',
    parameters: {
      fault: { format: 'text', says: 'The name of the fault.', isNeeded: true },
      with: { format: 'assignments', says: 'Its parameters.' },
    },
    examples: ['inject my-agent --fault stall --with by=5s --for 1m'],
    apply: (context, target, choice) => beginAddonFault(context, target, choice),
    describe(choice, target) {
      const values = Object.entries(readAssignments(choice.with)).map((pair) => pair.join('='));
      return `inject ${choice.fault}${values.length === 0 ? '' : ` (${values.join(', ')})`} into ${target}`;
    },
    endedBy: 'heal',
    impact: 'actors',
    missing: 'runs no add-on with this fault',
  }),
};
