/** The log of each container of the selected pod, and the state of its program. */

import { useLayoutEffect, useRef } from 'preact/hooks';
import type { ShownContainer } from '../../snapshot/page-messages.ts';
import { hasEvents } from '../messages/event-loading.ts';
import { podContainers, run } from '../viewer.ts';

/** Draws them as they are at the shown moment. */
export function PodLogs() {
  const containers = podContainers.value;
  if (hasEvents)
    return (
      <p class="hint">
        This file has no logs. <code>{run.value?.command}</code> shows them.
      </p>
    );
  return (
    <>
      {containers.map(({ name, log, state }) => {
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
          </section>
        );
      })}
    </>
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
      {log.join('\n')}
    </pre>
  );
}
