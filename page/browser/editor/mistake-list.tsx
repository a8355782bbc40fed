/** All mistakes of the open files in words, each with its fix. A click goes to the place. */

import type { FoundMistake } from '../../editing/editing-requests.ts';

/** Draws the list; nothing without mistakes. */
export function MistakeList({
  mistakes,
  show,
}: {
  mistakes: readonly FoundMistake[];
  show(mistake: FoundMistake): void;
}) {
  return (
    <div class="mistakes" role="status" aria-label="Problems">
      {mistakes.length > 0 && (
        <ol>
          {mistakes.map((mistake) => {
            const { file, line, field, what, fix, isWarning } = mistake;
            return (
              <li key={`${file}:${line}:${field} ${what}`} class={isWarning ? 'waiting' : undefined}>
                <button type="button" onClick={() => show(mistake)}>
                  <small>{line === undefined ? file : `${file.slice(file.lastIndexOf('/') + 1)}:${line}`}</small>
                  <span>
                    {field !== undefined && field !== '' && <b>{field}: </b>}
                    {what}
                    {fix !== undefined && <em>{fix}</em>}
                  </span>
                </button>
              </li>
            );
          })}
        </ol>
      )}
    </div>
  );
}
