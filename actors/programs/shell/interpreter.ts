/** The shell's control flow. Each move takes the innermost frame of a process a little further, and none takes long. */

import { fork, isDash, noteNotRun, type ProcessTurn, setVariable, spend } from './command-run.ts';
import { evaluateCondition } from './conditions.ts';
import { expandWords, failShell } from './expansion.ts';
import { appendFile, isDevice, openFile, readError, readFile, resolvePath, writeFile } from './file-access.ts';
import { callProgram } from './known-programs.ts';
import {
  addPipe,
  callFrame,
  type Frame,
  isTested,
  leaveShell,
  type OutputTarget,
  type ScriptFrame,
  type ShellProcess,
  scriptFrame,
  unwind,
} from './script.ts';
import { checkNesting } from './script-limits.ts';
import type { ShellScript } from './shell.ts';
import { writeOutput } from './standard-streams.ts';
import { afterConnecting, tcpDevice } from './tcp-device.ts';
import { saveParameters, setParameters, shellName } from './variables.ts';
import { matchesWildcards, unescapePattern } from './wildcards.ts';

type ScriptOf<Kind> = Extract<ShellScript, { kind: Kind }>;

/** A round of a loop that sleeps this long uses next to no CPU. */
const idleRoundMs = 50;

/** Makes one move with the innermost frame of a process. @throws ScriptInterrupt, LimitError */
export function move(turn: ProcessTurn, frame: Frame): void {
  const { proc, script } = turn;
  if (frame.kind === 'script') moveScript(turn, frame);
  else if (frame.kind === 'call') callProgram(turn, frame);
  else if (frame.kind === 'check') checkStatus(turn, frame.guesses);
  else if (frame.kind === 'resume') finish(proc, frame.status);
  else if (frame.kind !== 'join') unwind(script, proc, proc.frames.length - 1);
  else if (frame.pids.some((pid) => script.processes.has(pid))) {
    spend(turn, frame.pids.length / 50, 0);
    proc.wait = { for: 'child', untilMs: Number.POSITIVE_INFINITY };
  } else {
    const statuses = frame.pids.map((pid) => proc.children.get(pid) ?? 0);
    const isPipefail = frame.of === 'pipeline' && proc.options?.includes('p');
    for (const pid of frame.pids) proc.children.delete(pid);
    finish(proc, statuses.findLast((status) => !isPipefail || status !== 0) ?? 0);
  }
}

/** Applies `set -e`. A command may have failed only because something in it is not simulated, and that ends no script. */
function checkStatus(turn: ProcessTurn, guesses: number | undefined): void {
  const { proc, script } = turn;
  proc.frames.pop();
  if (proc.status === 0 || !proc.options?.includes('e') || isTested(proc)) return;
  if (guesses === script.guesses) leaveShell(proc, proc.status);
  else {
    noteNotRun(turn, 'set -e after a command that failed', 'succeeds');
    proc.status = 0;
  }
}

/** Ends a command's frame, and goes on with these. `set -e` looks at the status after them. */
function finishCommand({ proc }: ProcessTurn, { mark }: ScriptFrame, ...next: Frame[]): void {
  proc.frames.pop();
  if (proc.options?.includes('e')) proc.frames.push({ kind: 'check', guesses: mark });
  proc.frames.push(...next);
}

function moveScript(turn: ProcessTurn, frame: ScriptFrame): void {
  const { proc } = turn;
  const { script } = frame;
  if (frame.at === 0 && frame.expansion === undefined) frame.mark = turn.script.guesses;
  switch (script.kind) {
    case 'run':
      moveCommand(turn, frame, script);
      break;
    case 'list':
      moveList(proc, frame, script);
      break;
    case 'while':
      moveWhile(turn, frame, script);
      break;
    case 'for':
      moveFor(turn, frame, script);
      break;
    case 'if':
      if (frame.at++ === 0) proc.frames.push(scriptFrame(script.test));
      else {
        const branch = proc.status === 0 ? script.then : script.otherwise;
        if (branch === undefined) finish(proc, 0);
        else continueWith(proc, scriptFrame(branch));
      }
      break;
    case 'not':
      if (frame.at++ === 0) proc.frames.push(scriptFrame(script.body));
      else finish(proc, proc.status === 0 ? 1 : 0);
      break;
    case 'subshell':
      finishCommand(turn, frame, { kind: 'join', pids: [fork(turn, scriptFrame(script.body)).pid] });
      break;
    case 'pipeline':
      startPipeline(turn, frame, script);
      break;
    case 'background':
      startJob(turn, script.body);
      break;
    case 'case':
      moveCase(turn, frame, script);
      break;
    case 'function':
      spend(turn, (proc.functions?.size ?? 0) / 10, 0);
      proc.functions = new Map(proc.functions).set(script.name, script.body);
      finish(proc, 0);
      break;
    case 'condition':
      if (isDash(turn)) {
        writeOutput(turn, `${shellName(turn.proc)}: [[: not found\n`, 'stderr');
        proc.status = 127;
      } else proc.status = evaluateCondition(turn, expandWords(turn, frame, script.words, 'patterns').words);
      finishCommand(turn, frame);
      break;
    case 'invalid':
      failShell(turn, `syntax error: ${script.message}`);
      break;
    case 'redirected':
      redirect(turn, frame, script);
  }
}

function finish(proc: ShellProcess, status: number): void {
  proc.frames.pop();
  proc.status = status;
}

function continueWith({ frames }: ShellProcess, frame: Frame): void {
  frames[frames.length - 1] = frame;
}

function moveCommand(turn: ProcessTurn, frame: ScriptFrame, script: ScriptOf<'run'>): void {
  const { proc } = turn;
  const { words, status, saved } = expandWords(turn, frame, script.words, 'command');
  const [name] = words;
  const body = proc.functions?.get(name ?? '');
  spend(turn, 0.5);
  if (proc.options?.includes('x')) trace(turn, script.words, words);
  if (name === undefined) {
    proc.status = status;
    finishCommand(turn, frame);
  } else if (body !== undefined) {
    checkNesting(proc.frames.length / 4);
    const scope: Frame = { kind: 'scope', saved: [...(saved ?? []), ...saveParameters(proc)], of: 'function' };
    setParameters(proc, words.slice(1));
    finishCommand(turn, frame, scope, scriptFrame(body));
  } else if (saved === undefined) finishCommand(turn, frame, callFrame(words));
  else finishCommand(turn, frame, { kind: 'scope', saved }, callFrame(words));
}

/** Prints a command for `set -x`. */
function trace(turn: ProcessTurn, raws: readonly string[], words: readonly string[]): void {
  const quote = (word = '') => (/^[\w%+,./:=@-]+$/.test(word) ? word : `'${word}'`);
  const names = raws.map((raw) => /^\w+(?=\+?=)/.exec(raw)?.[0]);
  const assigned = names.slice(0, names.includes(undefined) ? names.indexOf(undefined) : undefined);
  const all = [...assigned.map((name = '') => `${name}=${quote(turn.proc.variables.get(name))}`), ...words.map(quote)];
  writeOutput(turn, `+ ${all.join(' ')}\n`, 'stderr');
}

function moveList(proc: ShellProcess, frame: ScriptFrame, { items }: ScriptOf<'list'>): void {
  const item = items[frame.at++];
  if (item === undefined) proc.frames.pop();
  else if (item.link === ';' || (item.link === '||') === (proc.status !== 0))
    proc.frames.push(scriptFrame(item.script));
}

function moveCase(turn: ProcessTurn, frame: ScriptFrame, { word, branches }: ScriptOf<'case'>): void {
  const raws = [word, ...branches.flatMap(({ patterns }) => patterns)];
  const [subject = '', ...patterns] = expandWords(turn, frame, raws, 'patterns').words;
  const text = unescapePattern(subject);
  const branch = branches.find((one) =>
    patterns.splice(0, one.patterns.length).some((pattern) => matchesWildcards(turn, pattern, text)),
  );
  if (branch === undefined) finish(turn.proc, 0);
  else continueWith(turn.proc, scriptFrame(branch.body));
}

/**
 * Runs the test and the body in turns. After a round that changed nothing, all further rounds would be the same.
 * A loop that waits for a program which is not simulated ends at once.
 */
function moveWhile(turn: ProcessTurn, frame: ScriptFrame, { until, test, body }: ScriptOf<'while'>): void {
  const { proc, script, environment } = turn;
  const { round } = frame;
  const { changes, sleptMs, status } = proc;
  if (frame.at === 1) {
    frame.at = 2;
    if ((status === 0) === until || frame.mark !== script.skips) finish(proc, 0);
    else proc.frames.push(scriptFrame(body));
    return;
  }
  const isSame = round?.changes === changes && round.status === status;
  const roundMs = sleptMs - (round?.sleptMs ?? 0);
  if (isSame && (roundMs === 0 || roundMs >= idleRoundMs)) {
    proc.wait = { for: roundMs === 0 ? 'spin' : 'ever', loop: { sinceMs: environment.nowMs, roundMs } };
  } else {
    frame.at = 1;
    frame.mark = script.skips;
    frame.round = { changes, sleptMs, status };
    proc.frames.push(scriptFrame(test));
  }
}

function moveFor(turn: ProcessTurn, frame: ScriptFrame, script: ScriptOf<'for'>): void {
  const { proc } = turn;
  const word = expandWords(turn, frame, script.words, 'list').words[frame.at++];
  if (word === undefined) finish(proc, frame.at === 1 ? 0 : proc.status);
  else {
    setVariable(turn, script.name, word);
    proc.frames.push(scriptFrame(script.body));
  }
}

function startPipeline(turn: ProcessTurn, frame: ScriptFrame, { stages }: ScriptOf<'pipeline'>): void {
  let pipe = 0;
  const pids = stages.map((stage, i) => {
    const child = fork(turn, scriptFrame(stage));
    child.reads = pipe;
    pipe = i < stages.length - 1 ? addPipe(turn.script) : 0;
    child.writes = pipe;
    const { input, output, errors } = child.stdio;
    child.stdio = { input: child.reads || input, output: pipe || output, errors };
    return child.pid;
  });
  finishCommand(turn, frame, { kind: 'join', pids, of: 'pipeline' });
}

function startJob(turn: ProcessTurn, body: ShellScript): void {
  const child = fork(turn, scriptFrame(body));
  child.job = child.pid;
  child.stdio = { ...child.stdio, input: 0 };
  setVariable(turn, '!', `${child.pid}`);
  finish(turn.proc, 0);
  // The job gets its turn before the script goes on, or ends.
  turn.proc.wait = { for: 'time', untilMs: turn.environment.nowMs };
}

function redirect(turn: ProcessTurn, frame: ScriptFrame, { body, redirections }: ScriptOf<'redirected'>): void {
  const { proc, script } = turn;
  const raws = redirections.map(({ word }) => word);
  const { words } = expandWords(turn, frame, raws, 'whole');
  // The wait for a token comes before any effect, since the command then begins again.
  for (const [i, { operator }] of redirections.entries()) if (/^0?<$/.test(operator)) readFile(turn, words[i] ?? '');
  const pipes: number[] = [];
  // With its check, `set -e` ends the script if a file cannot be opened.
  const { length } = proc.frames;
  finishCommand(turn, frame, { kind: 'restore', stdio: proc.stdio, pipes });
  const port = words.find((word) => tcpDevice.test(word));
  for (const [i, { operator }] of redirections.entries()) {
    const word = words[i] === port ? '/dev/null' : (words[i] ?? '');
    if (/^[3-9]|<&/.test(operator)) continue;
    if (!operator.includes('<')) {
      const target = openTarget(turn, operator, word);
      if (!operator.startsWith('2')) proc.stdio = { ...proc.stdio, output: target };
      if (/^[2&]/.test(operator)) proc.stdio = { ...proc.stdio, errors: target };
      continue;
    }
    const text = operator.endsWith('<<<') ? `${word}\n` : word;
    const file = operator.includes('<<') ? { text, zeros: 0, isOpen: false } : openFile(turn, word);
    if (file === undefined) {
      const reason = readError(turn, word).replace(/No such file.*/, 'no such file');
      writeOutput(turn, `${shellName(turn.proc)}: can't open ${word}: ${reason}\n`, 'stderr');
      proc.status = 1;
      return;
    }
    pipes.push(addPipe(script, file));
    proc.stdio = { ...proc.stdio, input: script.lastId };
  }
  if (port !== undefined) {
    proc.frames.push(scriptFrame(afterConnecting(turn, port, body)));
    return;
  }
  if (proc.frames.length > length) proc.frames.splice(length - 1, 1);
  // `exec` alone keeps its redirections.
  if (body.kind === 'run' && body.words.join() === 'exec' && pipes.length === 0) finish(proc, 0);
  else proc.frames.push(scriptFrame(body));
}

function openTarget(turn: ProcessTurn, operator: string, word: string): OutputTarget {
  const { output, errors } = turn.proc.stdio;
  if (operator.endsWith('>&')) return word === '1' ? output : word === '2' ? errors : 'null';
  const path = resolvePath(turn, word);
  if (path === '/dev/stdout' || path === '/proc/self/fd/1') return output;
  if (path === '/dev/stderr' || path === '/proc/self/fd/2') return errors;
  if (path === '/dev/tty') return 'stdout';
  if (path === '/proc/1/fd/1' || path === '/proc/1/fd/2') return { log: path.endsWith('1') ? 'stdout' : 'stderr' };
  if (/^\/dev\/(tcp|udp)\//.test(path)) noteNotRun(turn, `the connection to ${path}`, 'succeeds');
  if (isDevice(path)) return 'null';
  if (operator.endsWith('>>')) appendFile(turn, word, '');
  else writeFile(turn, word, '');
  return { path };
}
