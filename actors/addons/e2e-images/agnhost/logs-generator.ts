/** `agnhost logs-generator` prints numbered lines at even intervals, and exits. */

import { defineProgram, type Process } from '../../../programs/program.ts';
import { duration, readFlags } from '../go-flags.ts';
import { fatal, klog } from '../go-log.ts';

interface GeneratorState {
  count: number;
  total: number;
  startedMs: number;
  everyMs: number;
}

export const logsGenerator = defineProgram<GeneratorState, undefined>({
  initialState: () => ({ count: 0, total: 0, startedMs: 0, everyMs: 0 }),
  onStart(process) {
    const defaults = { 'log-lines-total': 0, 'run-duration': duration(0) };
    const flags = readFlags(process, defaults, { t: 'log-lines-total', d: 'run-duration' });
    if (flags === undefined) return;
    const total = flags['log-lines-total'];
    const ms = flags['run-duration'];
    if (total <= 0) return fatal(process, `Invalid total number of lines: ${total}`);
    if (ms <= 0) return fatal(process, 'Invalid duration: 0s');
    Object.assign(process.state, { total, startedMs: process.monotonic(), everyMs: ms / total });
    printDueLines(process);
  },
  onTimer: printDueLines,
});

function printDueLines(process: Process<GeneratorState, undefined>): void {
  const { state } = process;
  const pick = (words: readonly string[]) => words[Math.floor(process.random() * words.length)];
  const untilNextMs = () => state.startedMs + state.count * state.everyMs - process.monotonic();
  for (; untilNextMs() < 0.001; state.count++) {
    if (state.count >= state.total) {
      process.exit(0);
      return;
    }
    const pod = Array.from({ length: 4 }, () => pick([...'bcdfghjklmnpqrstvwxz2456789'])).join('');
    const path = `/api/v1/namespaces/${pick(['kube-system', 'default', 'ns'])}/pods/${pod}`;
    const status = 200 + Math.floor(process.random() * 400);
    klog(process, 'logs_generator.go:76', `${state.count} ${pick(['GET', 'POST', 'PUT'])} ${path} ${status}`);
  }
  process.setTimer(untilNextMs(), undefined);
}
