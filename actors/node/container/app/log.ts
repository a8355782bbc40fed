/** The log of a running container: its latest lines, and the clients that follow it. */

import type { ContainerLog } from '../../../../protocol/messages/container.ts';
import type {
  AttachRun,
  LogLine,
  LogRead,
  LogWritten,
  OutputWritten,
} from '../../../../protocol/messages/streaming.ts';
import { noteOutput } from '../../../../protocol/trace/output-notes.ts';
import type { HttpRequest } from '../../../programs/program.ts';
import { composeLog, selectLines } from './log-lines.ts';
import { bytesOf, type RequestLine, readableLine } from './request-line.ts';
import { type AppContainerSelf, addTask, type LogFollower, timerToleranceMs } from './state.ts';

/** The ms that periodic lines are made ahead for followers. */
const lookaheadMs = 60_000;

/** Logs a line of the program. */
export function writeLogLine(self: AppContainerSelf, text: string, stream: LogLine['stream'] = 'stdout'): void {
  writeLine(self, { at: self.now(), stream, text });
}

/** The longest line. Output without line ends is broken there. */
const lineLengthMax = 1024 * 1024;

/** Logs what the container's own command prints. The rest after the last line end waits for more. */
export function logOutput(self: AppContainerSelf, stream: LogLine['stream'], text: string): void {
  const { state } = self;
  state.openLines ??= { stdout: '', stderr: '' };
  const texts = text.split('\n');
  texts[0] = state.openLines[stream] + texts[0];
  state.openLines[stream] = (texts.at(-1) ?? '').length < lineLengthMax ? (texts.pop() ?? '') : '';
  const at = self.now();
  const lines = texts.map((line) => ({ at, stream, text: line }));
  for (const line of lines) {
    storeLine(self, line);
    noteOutput(self, { stream, text: line.text });
  }
  if (lines.length > 0) sendToFollowers(self, lines);
}

/** Logs the last lines of the command, which have no line end. */
export function closeOpenLines(self: AppContainerSelf): void {
  for (const stream of ['stdout', 'stderr'] as const) if (self.state.openLines?.[stream]) logOutput(self, stream, '\n');
}

/** Logs a request that was answered. */
export function logRequest(
  self: AppContainerSelf,
  { clientIp, method, path }: HttpRequest,
  status: number,
  tookMs: number,
): void {
  const { plan, executables, hasOwnLog } = self.state;
  // An executable logs its requests itself.
  if (hasOwnLog || (executables !== undefined && (plan?.executable !== undefined || !plan?.isWhole))) return;
  writeLine(self, { at: self.now(), from: clientIp, method, path, status, tookMs });
}

function writeLine(self: AppContainerSelf, line: LogLine | RequestLine): void {
  if (self.state.input.config.workload?.writesLog === false) return;
  storeLine(self, line);
  if (self.state.followers !== undefined) sendToFollowers(self, [readableLine(line)]);
}

function storeLine(self: AppContainerSelf, line: LogLine | RequestLine): void {
  const { state } = self;
  state.log ??= [];
  // A user's program may print more than the whole log at one moment, and a story must see all of that.
  const isOfSameMoment = state.hasOwnLog && state.log.at(-1)?.at === line.at;
  state.log.push(line);
  state.logBytes += bytesOf(line);
  while (state.logBytes > state.input.logMaxBytes && state.log.length > 1 && !isOfSameMoment) rotateLog(self);
}

/** Drops the older half of the log, as the kubelet rotates its files (`--container-log-max-size`). */
function rotateLog({ state }: AppContainerSelf): void {
  const lines = state.log ?? [];
  state.log = lines.slice(lines.length >> 1);
  state.droppedLineCount = (state.droppedLineCount ?? 0) + (lines.length >> 1);
  state.logBytes = state.log.reduce((sum, line) => sum + bytesOf(line), 0);
}

/** Returns the logged lines for a reader. Their texts are kept. */
function loggedLines({ state }: AppContainerSelf): readonly LogLine[] {
  const lines = (state.log ?? []).map(readableLine);
  if (state.log !== undefined) state.log = lines;
  return lines;
}

/** Returns what the runtime needs to compose the log after the container's end, or undefined if there is nothing. */
export function storableLog(self: AppContainerSelf): ContainerLog | undefined {
  const { log, plan } = self.state;
  const servesFromMs = plan?.workload.says === undefined ? undefined : plan.servesFromMs;
  if (log === undefined && servesFromMs === undefined) return undefined;
  return { lines: loggedLines(self), answers: [], ...(servesFromMs !== undefined && { servesFromMs }) };
}

function linesUntil({ state }: AppContainerSelf, untilMs: number, lines: readonly LogLine[] = []): readonly LogLine[] {
  const { input, startedAt, plan } = state;
  if (startedAt === 0) return lines;
  const facts = { config: input.config, image: input.workload, servesFromMs: plan?.servesFromMs, startedAt, untilMs };
  return composeLog(facts, lines);
}

/** Returns the log until now. It changes nothing, so observers can call it. */
export function currentLog(self: AppContainerSelf): readonly LogLine[] {
  return linesUntil(self, ageMs(self), (self.state.log ?? []).map(readableLine));
}

function ageMs(self: AppContainerSelf): number {
  return self.monotonic() - self.state.startedMs + timerToleranceMs;
}

/** Sends the log to a client, and keeps sending new lines if the client follows it. */
export function readLog(self: AppContainerSelf, event: LogRead): void {
  if (event.body.containerId !== self.state.input.containerId) {
    self.endStream(event, 'gone');
    return;
  }
  const lines = selectLines(linesUntil(self, ageMs(self), loggedLines(self)), event.body);
  if (lines.length > 0) self.sendToStream<LogWritten>(event, 'log.written', { lines: [...lines] });
  if (!event.body.follow || self.state.ended !== undefined) self.endStream(event, 'ended');
  else addFollower(self, { key: { from: event.from, stream: event.stream }, isAttached: false });
}

/** Sends the process's output to a client from now on. */
export function followOutput(self: AppContainerSelf, event: AttachRun): void {
  addFollower(self, { key: { from: event.from, stream: event.stream }, isAttached: true });
}

function addFollower(self: AppContainerSelf, follower: LogFollower): void {
  const { state } = self;
  state.followers ??= [];
  state.followers.push(follower);
  if (state.ahead === undefined && state.startedAt > 0) simulateOutput(self);
}

/** Removes a client that is gone. */
export function removeFollower({ state }: AppContainerSelf, key: { from: string; stream: number }): void {
  const remaining = state.followers?.filter((one) => one.key.from !== key.from || one.key.stream !== key.stream);
  state.followers = remaining?.length ? remaining : undefined;
}

/** Makes the program's next periodic lines. */
function simulateOutput(self: AppContainerSelf): void {
  const { state } = self;
  const now = ageMs(self);
  const from = state.ahead?.untilMs ?? now;
  const untilMs = now + lookaheadMs;
  const since = state.startedAt + Math.max(from, now);
  const lines = linesUntil(self, untilMs).filter((line) => line.at > since);
  state.ahead = { lines: [...(state.ahead?.lines ?? []), ...lines], untilMs };
  scheduleSending(self);
}

function scheduleSending(self: AppContainerSelf): void {
  const { ahead, startedAt, startedMs } = self.state;
  if (ahead === undefined) return;
  const first = ahead.lines[0];
  const inMs = first === undefined ? ahead.untilMs : first.at - startedAt;
  addTask(self, { at: startedMs + inMs, kind: 'tell' });
}

/** Makes the periodic lines again, after the command has become the image's program. */
export function replanOutput(self: AppContainerSelf): void {
  const { state } = self;
  if (state.followers === undefined) return;
  state.ahead = undefined;
  state.due = state.due.filter(({ kind }) => kind !== 'tell');
  simulateOutput(self);
}

/** Sends the lines that are due to the followers. */
export function sendDueLines(self: AppContainerSelf): void {
  const { state } = self;
  const { ahead } = state;
  if (ahead === undefined) return;
  if (state.followers === undefined) {
    state.ahead = undefined;
    return;
  }
  sendSimulatedLines(self);
  if (ahead.lines.length > 0) scheduleSending(self);
  else simulateOutput(self);
}

function sendSimulatedLines(self: AppContainerSelf): void {
  const { ahead, startedAt } = self.state;
  if (ahead === undefined) return;
  const now = startedAt + ageMs(self);
  let count = 0;
  while (count < ahead.lines.length && (ahead.lines[count]?.at ?? 0) <= now) count++;
  if (count > 0) sendToFollowers(self, ahead.lines.splice(0, count));
}

function sendToFollowers(self: AppContainerSelf, lines: readonly LogLine[]): void {
  for (const { key, isAttached } of self.state.followers ?? []) {
    if (!isAttached) self.sendToStream<LogWritten>(key, 'log.written', { lines });
    else for (const { stream, text } of lines) sendAttachedLine(self, key, stream, text);
  }
}

function sendAttachedLine(
  self: AppContainerSelf,
  key: LogFollower['key'],
  stream: LogLine['stream'],
  text: string,
): void {
  const isTerminal = self.state.input.config.tty === true;
  const body: OutputWritten['body'] = isTerminal
    ? { stream: 'stdout', text: `${text}\r\n` }
    : { stream, text: `${text}\n` };
  self.sendToStream<OutputWritten>(key, 'output.written', body);
}

/** Ends all streams of the log, since the container has ended. */
export function endFollowing(self: AppContainerSelf): void {
  const { state } = self;
  sendSimulatedLines(self);
  for (const { key } of state.followers ?? []) self.endStream(key, 'ended');
  state.followers = undefined;
  state.ahead = undefined;
}
