/** Running commands: each is simulated up to its next query to the cluster, and again with the result. */

import type { VolumeWrite } from '../../../../protocol/messages/container.ts';
import { systemCall } from '../system-call.ts';
import { lacksProgram } from './busybox.ts';
import type { ClusterQuery, CommandOutcome, FileEffect, ShellEnvironment } from './command/command-run.ts';
import { sizeOfContent } from './command/large-files.ts';
import { simulateCommand, simulateLine } from './command/simulate-command.ts';
import { filePaths, fileReader, volumePathOf } from './files.ts';
import { reportNotRun } from './not-run.ts';
import { type CallEnd, startCall } from './outgoing-calls.ts';
import { findReply, programOf } from './process-plan.ts';
import { type AppContainerSelf, addTask, type CallAddress, type CommandSession } from './state.ts';
import { countFile } from './written-files.ts';

/** The timeout of `nslookup`, `nc` and `wget` in ms. */
const queryTimeoutMs = 5000;

/** Simulates a command with the results it has so far, and schedules its file changes and its next query. */
export function simulateSession(
  self: AppContainerSelf,
  session: CommandSession,
  overrides: Partial<ShellEnvironment> = {},
): CommandOutcome {
  const { input, written, volumes, fileChanges, startedMs } = self.state;
  const readFile = fileReader(input.config, session.isMain ? undefined : written, volumes, input, fileChanges);
  const environment: ShellEnvironment = {
    // The container runtime sets this, unless the pod's own variables do.
    env: { HOSTNAME: input.hostname, ...input.config.env },
    readFile: (path, atMs) => readFile(path, session.startedAt - startedMs + atMs),
    listFiles: () => filePaths(input, session.isMain ? undefined : written, volumes, fileChanges),
    pathInVolume: (path) => volumePathOf(input.config, path)?.path,
    replyOf: (argv) => findReply(programOf(input.config, input.workload), argv),
    lacksProgram: (name) => lacksProgram(input, name),
    hasUnknownFiles: session.exec !== undefined && self.state.plan?.handlesTerm === true,
    answers: session.answers,
    ...overrides,
  };
  const { shell, argv } = session;
  const outcome =
    shell === undefined ? simulateCommand(argv, environment) : simulateLine(argv[0] ?? '', shell, environment);
  reportNotRun(self, session, outcome.notRun);
  for (const effect of outcome.effects.slice(session.effects)) scheduleEffect(self, session, effect);
  session.effects = outcome.effects.length;
  // A command that is simulated again while it waits has already sent its query.
  if (outcome.inquiry !== undefined && session.askedAt !== session.answers.length) {
    session.askedAt = session.answers.length;
    addTask(self, { at: session.startedAt + outcome.atMs, kind: 'ask', session, inquiry: outcome.inquiry });
  }
  return outcome;
}

/** Sends a command's query to the cluster. Returns the result if it is known at once. */
export function sendQuery(self: AppContainerSelf, session: CommandSession, inquiry: ClusterQuery): CallEnd | undefined {
  const { method, host, port, path, headerHost, dnsServer } = inquiry;
  const target: CallAddress = { method, host, port, path, timeoutMs: queryTimeoutMs };
  if (dnsServer !== undefined) target.dnsServer = dnsServer;
  if (headerHost !== undefined) target.request = { kind: 'request', method, path, host: headerHost, bytes: 128 };
  return startCall(self, target, { session });
}

function scheduleEffect(self: AppContainerSelf, session: CommandSession, effect: FileEffect): void {
  const at = session.startedAt + effect.atMs;
  if (at <= self.monotonic()) applyEffect(self, effect);
  else addTask(self, { at, kind: 'file', effect });
}

/** Writes or removes a file, in a volume of the pod or in the container's own layer. */
export function applyEffect(self: AppContainerSelf, { path, content }: FileEffect): void {
  const { state } = self;
  const volumePath = volumePathOf(state.input.config, path);
  state.written ??= new Map();
  countFile(self, path, content === undefined ? 0 : sizeOfContent(content));
  if (volumePath === undefined) state.written.set(path, content);
  else {
    const body = content === undefined ? volumePath : { ...volumePath, content };
    self.request<VolumeWrite>(state.input.pause, 'volume.write', body, systemCall);
  }
}
