/** The log of each container of the selected pod, and the state of its program or of the machines inside it. */

import { useLayoutEffect, useRef } from 'preact/hooks';
import type { ShownContainer, ShownMachine } from '../../snapshot/page-messages.ts';
import { activePaths, describeState } from '../../snapshot/state-text.ts';
import { hasEvents } from '../data-elements.ts';
import { plainText } from '../terminal/printed-text.ts';
import { actorReport, run } from '../viewer.ts';
import { Transition } from './actor-events.tsx';
import { PanelChart } from './chart-view.tsx';

/** Draws them as they are at the shown moment. */
export function PodLogs() {
  const containers = actorReport.value?.containers ?? [];
  if (hasEvents)
    return (
      <p class="hint">
        This file has no logs. <code>{run.value?.command}</code> shows them.
      </p>
    );
  return (
    <>
      {containers.map(({ name, log, state, machines = [] }) => {
        const of = containers.length > 1 ? ` of ${name}` : '';
        return (
          <section key={name} class="pod-log">
            <h3>Log{of}</h3>
            <Log log={log} />
            {state !== undefined && (
              <details open>
                <summary>State of the program{of}</summary>
                <pre class="content">{state}</pre>
              </details>
            )}
            {machines.map((machine, i) => (
              <Machine key={machine.actor} machine={machine} isOpen={i === 0} />
            ))}
          </section>
        );
      })}
    </>
  );
}

/** Draws an XState actor inside the program: its state, its chart, its last transitions and its context. */
function Machine({ machine, isOpen }: { machine: ShownMachine; isOpen: boolean }) {
  const { actor, status, transitions, context, drawing } = machine;
  const last = transitions.at(-1);
  const position = {
    active: activePaths(last?.state),
    left: activePaths(transitions.at(-2)?.state),
    event: last?.event ?? '',
  };
  return (
    <details class="machine" open={isOpen}>
      <summary>
        Machine <b>{actor}</b>: {describeState(last?.state)}
        {status !== 'active' && ` (${status})`}
      </summary>
      {drawing !== undefined && <PanelChart drawing={drawing} position={position} />}
      <ul class="events">
        {transitions.map((event, i) => <Transition key={i} event={event} before={transitions[i - 1]} />).reverse()}
      </ul>
      {context !== '' && <pre class="content">{context}</pre>}
    </details>
  );
}

/** Draws a log, and keeps its end in view unless the viewer points at it. */
function Log({ log }: Pick<ShownContainer, 'log'>) {
  const box = useRef<HTMLPreElement>(null);
  useLayoutEffect(() => {
    if (box.current !== null && !box.current.matches(':hover')) box.current.scrollTop = box.current.scrollHeight;
  }, [log]);
  if ('unknown' in log) return <p>{log.unknown}</p>;
  if (log.length === 0) return <p>Nothing until now.</p>;
  return (
    <pre class="content" ref={box}>
      {plainText(log.join('\n'))}
    </pre>
  );
}
