/** What runs beside the API server of a test: by default nothing, as with the real binaries of envtest. */

import { UsageError } from '../shared/arguments.ts';

/** The parts of the cluster. */
export interface EnvtestParts {
  /** Whether the scheduler and the controllers run. */
  readonly hasControllers: boolean;
  readonly nodes: number;
}

/** The variable that names the parts: `controllers`, or `nodes=3`, which needs them. */
export const partsVariable = 'TROUPE_ENVTEST';
const nodesMax = 1_000;

/** Parses the value of the variable. @throws UsageError */
export function parseParts(text = ''): EnvtestParts {
  let hasControllers = false;
  let nodes = 0;
  for (const word of text.split(/[\s,]+/).filter((part) => part !== '')) {
    const count = /^nodes=(\d+)$/.exec(word)?.[1];
    if (count !== undefined && Number(count) <= nodesMax) nodes = Number(count);
    else if (word !== 'controllers')
      throw new UsageError(
        `${partsVariable} has an unknown value: "${word}"`,
        `use ${partsVariable}=controllers or ${partsVariable}=nodes=3 (at most ${nodesMax})`,
      );
    // Pods reach a node only by the scheduler.
    hasControllers = true;
  }
  return { hasControllers, nodes };
}
