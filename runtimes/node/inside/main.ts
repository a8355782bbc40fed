/** The start of a process: it replaces the bottom of Node, and then runs the program. */

import type { TextFrame } from '../channel.ts';
import { guardBindings } from './bindings.ts';
import { messagingCalls, performanceCalls, prepareClocks } from './clocks.ts';
import { directoryCalls, fsCalls, prepareFs } from './files/fs-binding.ts';
import { packageCalls } from './files/packages.ts';
import { checkWatchers, watcherCalls } from './files/watchers.ts';
import { builtin } from './internals.ts';
import { startLoop, timerCalls } from './loop.ts';
import { osCalls, v8Calls } from './machine.ts';
import { http2Calls, prepareReads } from './native-callbacks.ts';
import { httpParserCalls } from './network/http-parser.ts';
import { nameCalls } from './network/names.ts';
import { acceptConnection, pipeCalls, tcpCalls } from './network/tcp.ts';
import { tlsCalls } from './network/tls.ts';
import { receiveDatagram, udpCalls } from './network/udp.ts';
import { receivers } from './network/wires.ts';
import { endWithEngine } from './own-executable.ts';
import { cryptoCalls, zlibCalls } from './pool-jobs.ts';
import { credentialCalls, endProcess, handleUncaught, prepareProcess, processCalls } from './process-object.ts';
import { contextCalls, prepareRealm, primordialsOf } from './realms.ts';
import { runScript } from './run-script.ts';
import { deliverSignal, signalCalls } from './signals.ts';
import { prepareStacks } from './stacks.ts';
import { watchStatecharts } from './statecharts.ts';

const replacers = {
  cares_wrap: nameCalls,
  contextify: contextCalls,
  credentials: credentialCalls,
  crypto: cryptoCalls,
  fs: fsCalls,
  fs_dir: directoryCalls,
  fs_event_wrap: watcherCalls,
  http2: http2Calls,
  http_parser: httpParserCalls,
  messaging: messagingCalls,
  modules: packageCalls,
  os: osCalls,
  performance: performanceCalls,
  pipe_wrap: pipeCalls,
  process_methods: processCalls,
  signal_wrap: signalCalls,
  tcp_wrap: tcpCalls,
  timers: () => timerCalls,
  tls_wrap: tlsCalls,
  tty_wrap: () => ({ isTTY: () => false }),
  udp_wrap: udpCalls,
  v8: v8Calls,
  zlib: zlibCalls,
};

function receive(frame: TextFrame): void {
  if (frame.kind === 'signal') deliverSignal(frame.id);
  else if (frame.kind === 'fileChanged') checkWatchers();
  else if (frame.kind === 'accept') acceptConnection(frame);
  else if (frame.kind === 'datagram') receiveDatagram(frame);
  else receivers.get(frame.id)?.receive(frame);
}

endWithEngine();
prepareRealm(globalThis);
guardBindings(replacers, primordialsOf(globalThis));
prepareProcess();
prepareClocks();
prepareStacks();
prepareFs();
prepareReads();
builtin('internal/modules/cjs/loader').initializeCJS();
builtin('internal/modules/esm/utils').initializeESM();
watchStatecharts();
handleUncaught();
startLoop(runScript, receive, endProcess);
