/** What if: the run again with one change, on the same stage; and what moved by it. */

import { useEffect, useState } from 'preact/hooks';
import type { OmissibleCause } from '../../snapshot/recording-requests.ts';
import { Command } from '../command.tsx';
import { triggersMsOf } from '../outcome/first-failure.ts';
import { outcome } from '../outcome/run-outcome.ts';
import { inputs } from '../tab-run.ts';
import {
  faultButtons,
  isComplete,
  nowMs,
  panelTab,
  playhead,
  request,
  run,
  selection,
  snapshotVersion,
  track,
  unchangedTrack,
} from '../viewer.ts';
import { formatTime, parseTime } from '../words.ts';
import { firstOffer, type OfferedChange, offeredChanges } from './offered-changes.ts';
import { titleOf } from './selection-details.tsx';
import { commandOf } from './what-if-command.ts';
import { ChangeResult } from './what-if-result.tsx';
import { canChange, changeProblem, isChanging, showChange, typedTime } from './what-if-state.ts';

/** Draws what the last change has done, and the form for another one. */
export function WhatIf() {
  const { change } = run.value ?? {};
  return (
    <div class="details" key={change?.fingerprint}>
      {change !== undefined && <ChangeResult change={change} />}
      {canChange() ? (
        <ChangeForm />
      ) : (
        <p class="hint">A what-if needs a complete recording, and a page that is not read-only.</p>
      )}
    </div>
  );
}

/** Returns what can be left out of the original run; undefined until that is known. */
function useCauses(): readonly OmissibleCause[] | undefined {
  const [causes, setCauses] = useState<readonly OmissibleCause[]>();
  useEffect(() => {
    void request({ do: 'causes' }).then((answer) => setCauses(Object(answer).causes ?? []));
  }, [run.value, isComplete.value, inputs.value, track.faults.size]);
  return causes;
}

function ChangeForm() {
  snapshotVersion.value;
  const causes = useCauses();
  const offered = offeredChanges(selection.value, titleOf, playhead.snapshot, causes ?? [], faultButtons.value);
  const triggersMs = selection.value === undefined && outcome.value !== undefined ? triggersMsOf(outcome.value) : [];
  const [chosen, choose] = useState('');
  const [value, setValue] = useState<string | undefined>(undefined);
  const change = offered.find((one) => nameOf(one) === chosen) ?? firstOffer(offered, triggersMs);
  // The first offer is about to change.
  const isAwaited = chosen === '' && causes === undefined && triggersMs.length > 0;
  const time = typedTime.value ?? formatTime(nowMs.peek());
  const atMs = change.change.atMs ?? parseTime(time);
  const wanted = {
    ...change.change,
    ...(change.value !== undefined && { set: `${change.change.set}${value ?? change.value}` }),
  };
  const play = (event: Event) => {
    event.preventDefault();
    const untilMs = run.value?.source === 'live' ? Math.floor((unchangedTrack ?? track).endMs) : undefined;
    if (atMs !== undefined) showChange({ ...wanted, atMs, untilMs });
  };
  const status = atMs === undefined ? `“${time}” is not a time. Write it as 1:40 or 100s.` : changeProblem.value;
  return (
    <form class="break-it" onSubmit={play}>
      <h2>What if…</h2>
      <p>
        from{' '}
        <input
          aria-label="Time"
          aria-invalid={atMs === undefined}
          class="moment"
          disabled={change.change.atMs !== undefined}
          value={change.change.atMs === undefined ? time : formatTime(change.change.atMs)}
          onInput={({ currentTarget }) => (typedTime.value = currentTarget.value)}
        />{' '}
        on,
      </p>
      <p>
        <select
          aria-label="Change"
          value={nameOf(change)}
          onChange={({ currentTarget }) => {
            choose(currentTarget.value);
            setValue(undefined);
          }}
        >
          {[...new Set(offered.map(({ group }) => group))].map((group) => (
            <optgroup key={group} label={group}>
              {offered
                .filter((one) => one.group === group)
                .map((one) => (
                  <option key={nameOf(one)} value={nameOf(one)}>
                    {one.name}
                  </option>
                ))}
            </optgroup>
          ))}
        </select>{' '}
        {change.value !== undefined && (
          <input
            aria-label="Value"
            class="moment"
            value={value ?? change.value}
            onInput={(event) => setValue(event.currentTarget.value)}
          />
        )}
      </p>
      {/* No command has what was done by hand in this tab. */}
      {inputs.value.length === 0 && atMs !== undefined && (
        <Command text={commandOf({ ...wanted, atMs }, run.value?.recording)} />
      )}
      <p>
        <button type="submit" class="do" disabled={isChanging.value || isAwaited || atMs === undefined}>
          Run it
        </button>{' '}
        <button type="button" onClick={() => (panelTab.value = undefined)}>
          Close
        </button>
      </p>
      <p role="status" class={isChanging.value ? '' : 'wrong'}>
        {isChanging.value ? 'Rerunning…' : status}
      </p>
    </form>
  );
}

function nameOf({ change }: OfferedChange): string {
  return JSON.stringify(change);
}
