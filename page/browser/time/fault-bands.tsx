/** The faults on the track that are still in force: a click on the band of one ends it. */

import type { ShownFault } from '../../snapshot/cluster-change.ts';
import { canEndFault, endCommand, endFault } from '../panel/fault-end.ts';
import { track, trackVersion } from '../viewer.ts';
import { stepProblem } from './steps.ts';
import { TrackDrawing } from './track-drawing.ts';

async function end(fault: ShownFault): Promise<void> {
  stepProblem.value = '';
  stepProblem.value = await endFault(fault);
}

/** Draws a button over the band of each fault that can be ended. `xOf` says where a moment stands, in px. */
export function FaultBands({ xOf }: { xOf: (ms: number) => number }) {
  trackVersion.value;
  const faults = [...track.faults.values()].filter(canEndFault);
  return (
    <>
      {faults.map((fault) => {
        const left = Math.max(TrackDrawing.left, xOf(fault.fromMs));
        return (
          <button
            type="button"
            key={fault.id}
            class="fault-band"
            style={{ left: `${left}px`, width: `${Math.max(40, xOf(track.endMs) - left)}px` }}
            aria-label={`Heal the fault: ${fault.text}`}
            title={`Heal it: ${endCommand(fault)}`}
            onPointerDown={(event) => event.stopPropagation()}
            onKeyDown={(event) => event.stopPropagation()}
            onClick={() => end(fault)}
          >
            <span>{fault.text}</span> End
          </button>
        );
      })}
    </>
  );
}
