/** Lists what a run or a lab has not simulated. */

import { type AssumptionSummary, linesOf } from '../../../lab/assumptions/assumption.ts';
import { assumptionsHeading, effectHeading } from '../../../lab/assumptions/wording.ts';
import { runAssumptions } from './run-assumptions.ts';

/** Draws assumptions, each with the name by which a story accepts it. */
export function AssumptionList({ assumptions }: { readonly assumptions: readonly AssumptionSummary[] }) {
  if (assumptions.length === 0) return null;
  return (
    <details class="assumptions" open>
      <summary>{assumptionsHeading}</summary>
      <dl>
        {linesOf(assumptions).map(({ name, text, effect }) => (
          <div key={name}>
            <dt>{name}</dt>
            <dd>{effect === undefined ? text : `${text}. ${effectHeading} ${effect}`}</dd>
          </div>
        ))}
      </dl>
    </details>
  );
}

/** Draws the assumptions of the story that the page shows. */
export function RunAssumptions() {
  return <AssumptionList assumptions={runAssumptions.value} />;
}
