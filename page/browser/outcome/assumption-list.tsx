/** Lists what a run or a lab has not simulated. */

import { type AssumptionSummary, linesOf } from '../../../story/assumptions/assumption.ts';
import { assumptionsHeading, effectHeading } from '../../../story/assumptions/wording.ts';
import { narrowPage } from '../element-size.ts';
import { outcome, runAssumptions } from './run-outcome.ts';

/** Draws assumptions, each with the name by which a story accepts it. */
export function AssumptionList({
  assumptions,
  isOpen = true,
}: {
  readonly assumptions: readonly AssumptionSummary[];
  readonly isOpen?: boolean;
}) {
  if (assumptions.length === 0) return null;
  return (
    <details class="assumptions" open={isOpen}>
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

/** Draws the assumptions of the story that the page shows. A phone, or a failed run, has room only for their heading. */
export function RunAssumptions() {
  return (
    <AssumptionList
      assumptions={runAssumptions.value}
      isOpen={!narrowPage.matches && outcome.value?.passed !== false}
    />
  );
}
