/** The faults that hit what is selected, each with what ends it, and with the command that does the same. */

import { useState } from 'preact/hooks';
import type { Selection } from '../address-state.ts';
import { Command } from '../command.tsx';
import { faultsOn, namesOf } from '../fault-targets.ts';
import { isFollowing, playhead, snapshotVersion } from '../viewer.ts';
import { formatTime, shortenList } from '../words.ts';
import { canEndFault, endCommand, endFault } from './fault-end.ts';

/** Draws the faults that hit a selection. */
export function ActiveFaults({ selected }: { selected: Selection }) {
  snapshotVersion.value;
  const [problem, setProblem] = useState('');
  const { snapshot } = playhead;
  const faults = faultsOn(namesOf(selected, snapshot), [...snapshot.faults.values()]);
  if (faults.length === 0) return null;
  return (
    <section class="break-it">
      <h3>Active faults</h3>
      {faults.map((fault) => (
        <div key={fault.id}>
          <p>
            {shortenList(fault.text)} <small>since {formatTime(fault.fromMs)}</small>
          </p>
          {canEndFault(fault) && (
            <>
              <Command text={endCommand(fault)} />
              <p>
                <button
                  type="button"
                  class="do"
                  disabled={!isFollowing.value}
                  onClick={async () => setProblem(await endFault(fault))}
                >
                  Heal it now
                </button>
              </p>
            </>
          )}
        </div>
      ))}
      {problem !== '' && <p role="status">{problem}</p>}
    </section>
  );
}
