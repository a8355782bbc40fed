/** The entry point of a further host of `--hosts`. It gets its options from its parent, and never outlives it. */

import { once } from 'node:events';
import { InputError } from '../../protocol/text/input-error.ts';
import { untilSignal } from '../live/until-signal.ts';
import { type CommandOutput, runWithLog } from '../shared/command-log.ts';
import { describeError } from '../shared/describe-error.ts';
import { followParent } from '../shared/larger-heap.ts';
import type { ChildMessage, ParentMessage } from './child-host.ts';
import { HostSession } from './host-session.ts';
import type { HostOptions } from './host-settings.ts';

const aliveEveryMs = 1000;
const stopping = new AbortController();

function send(message: ChildMessage): Promise<unknown> {
  return new Promise((resolve) => process.send?.(message, resolve));
}

async function runHost(options: HostOptions, { log }: CommandOutput): Promise<number> {
  const output = {
    log,
    advise: () => {},
    print: (line: string) => log.write('info', line),
    warn: (text: string, { isLogged = false, isShared = false } = {}) => {
      if (!isLogged) log.write('warn', text);
      if (!isShared) void send({ is: 'warning', text });
    },
    ready: () => void send({ is: 'ready' }),
  };
  const session = new HostSession(options, output, stopping.signal);
  session.onJoined = (text) => void send({ is: 'line', text }).then(() => send({ is: 'joined' }));
  const run = (signal: AbortSignal) => {
    signal.addEventListener('abort', () => stopping.abort());
    return session.run();
  };
  try {
    return await untilSignal(run, { log, deadline: output });
  } catch (error) {
    const unexpected = [{ file: `host ${options.host}`, what: describeError(error) }];
    await send({ is: 'failed', mistakes: error instanceof InputError ? error.mistakes : unexpected });
    return 1;
  }
}

followParent();
process.on('message', (message: ParentMessage) => message === 'stop' && stopping.abort());
setInterval(() => send({ is: 'alive' }), aliveEveryMs);
void send({ is: 'alive' });
const [options] = (await once(process, 'message')) as [ParentMessage];
if (options === 'stop') process.exit(0);
const { secrets = [], ...logArgs } = options.logging ?? {};
process.exit(await runWithLog(logArgs, { fields: { host: options.host }, secrets }, (log) => runHost(options, log)));
