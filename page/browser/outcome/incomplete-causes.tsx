/** Says why a run or a lab is incomplete. */

import type { IncompleteRun } from '../../../story/outcome.ts';
import { describeCause, formatAssume } from '../../../story/report/incomplete-lines.ts';

/** Draws each cause with its fix, and the line with which the story accepts them. */
export function IncompleteCauses({ incomplete }: { readonly incomplete: IncompleteRun | undefined }) {
  if (incomplete === undefined) return null;
  return (
    <div class="incomplete-causes">
      {incomplete.causes.map((cause) => (
        <p key={cause.text}>
          <b>Not tested:</b> {describeCause(cause)}
          <small>Fix: {cause.fix}</small>
        </p>
      ))}
      <p>
        To accept that, write in the story: <code>assume: {formatAssume(incomplete)}</code>
      </p>
    </div>
  );
}
