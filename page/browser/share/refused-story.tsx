/** Says why a story cannot be played, or that the program of the cluster has failed. */

import { togglePart } from '../page-parts.tsx';
import { crash, refusal } from '../tab-run.ts';
import { run } from '../viewer.ts';

/** Draws the reasons, and a way out. */
export function RefusedStory() {
  if (crash.value !== undefined) {
    return (
      <section class="refused" role="alert">
        <h2>The simulator crashed: {crash.value}</h2>
        <p>This is a bug in Troupe. Please report it with the URL of this page, which records everything you did.</p>
        <p>
          Reload the page to try again, or <a href={location.pathname}>open the start page</a>.
        </p>
      </section>
    );
  }
  return (
    <section class="refused" role="alert">
      <h2>This story cannot be run</h2>
      <ul>
        {(refusal.value ?? []).map(({ file, line, field, what, fix }) => (
          <li key={`${file} ${line} ${field} ${what}`}>
            {[file, line].filter(Boolean).join(':')}: {[field, what].filter(Boolean).join(' ')}
            {fix !== undefined && `. To fix it: ${fix}`}
          </li>
        ))}
      </ul>
      <p>
        <button type="button" onClick={() => togglePart('Editor', true)}>
          Open it in the editor
        </button>
      </p>
      {run.value === undefined ? (
        <p>
          <a href={location.pathname}>Open the start page</a>
        </p>
      ) : (
        <p>The previous run continues.</p>
      )}
    </section>
  );
}
