/** Decides from the first start of a program what a story can claim of it: it serves, it is a worker, or it has not come up. */

import { isOutside } from '../../actors/network/resolver/outside-names.ts';
import { joinNames } from '../../protocol/text/lists.ts';
import { type FirstStart, watchedMinutes } from './first-start.ts';
import { offeredPort } from './start-script.ts';
import type { OpenedPort } from './start-watcher.ts';

/** What the user says that the program does: the port that it serves, and text that it prints when it works. */
export interface StatedRole {
  readonly port: number | undefined;
  readonly line: string | undefined;
}

export interface ServedPort extends Pick<OpenedPort, 'port' | 'warmMs'> {
  readonly speaks: NonNullable<OpenedPort['speaks']>;
  /** When it has begun to serve, in ms since the start of the process. */
  readonly readyMs: number;
}

export interface ProgramRole {
  /** None for a worker. */
  readonly ports: readonly ServedPort[];
  /** The servers that it calls and that a first story lacks, each with its error. */
  readonly missing: readonly string[];
}

export interface RoleRefusal {
  readonly what: string;
  readonly fix: string;
}

/** A port that is closed sooner was only tried, to see whether it is free. */
const trialMs = 1000;
const anyway =
  'troupe init --port PORT writes the story of a server anyway, and --expect-log TEXT that of a worker which prints TEXT when it has done its work';

export function decideRole(start: FirstStart, stated: StatedRole): ProgramRole | RoleRefusal {
  const missing = missingServers(start);
  const kept = start.ports.filter(
    ({ openedMs, closedMs = Number.POSITIVE_INFINITY }) => closedMs - openedMs >= trialMs,
  );
  const open = kept.filter(({ port, address }) => port > 0 && !isLoopback(address));
  const meant = open.filter(({ port }) => (stated.port ?? port) === port);
  const ports = [...new Map(meant.toReversed().map((one) => [one.port, servedPortOf(one)])).values()].sort(
    (a, b) => Number(b.port === offeredPort) - Number(a.port === offeredPort) || a.port - b.port,
  );
  const fatal = meant.find(({ speaks }) => speaks === undefined);
  if (fatal !== undefined && start.exitCode !== undefined)
    return {
      what: `it exited with ${start.exitCode} when a client first connected to port ${fatal.port}${logOf(start)}`,
      fix: 'correct the program, and run troupe init again',
    };
  if (stated.port !== undefined && ports.length === 0)
    return { ports: [{ port: stated.port, speaks: 'http', readyMs: 0 }], missing };
  // Beside it may be a port for metrics, which must not stand in for the real one.
  const hidden = kept.find(({ port }) => port === offeredPort) ?? (open.length === 0 ? kept[0] : undefined);
  const isStated = stated.port !== undefined || stated.line !== undefined;
  if (isStated) return { ports, missing };
  if (hidden !== undefined && !open.some(({ port }) => port === hidden.port)) return refuseHidden(hidden);
  return (open.length === 0 ? refuseWorker(start, missing) : undefined) ?? { ports, missing };
}

function servedPortOf({ port, speaks = 'tcp', openedMs, warmMs }: OpenedPort): ServedPort {
  return { port, speaks, readyMs: warmMs ?? openedMs, ...(warmMs !== undefined && { warmMs }) };
}

function isLoopback(address: string): boolean {
  return /^(127\.|::1$|::ffff:127\.)/.test(address);
}

function refuseHidden({ address, port }: OpenedPort): RoleRefusal {
  const place = address.includes('/')
    ? `the Unix socket ${address}`
    : port === 0
      ? 'a port that differs at each start'
      : `${address}, port ${port}`;
  return {
    what: `it listens on ${place}, where no client outside its pod can reach it`,
    fix: `make it listen on process.env.PORT at 0.0.0.0, which is also in process.env.HOST. ${anyway}`,
  };
}

/** Returns why a program without a port cannot be taken for a worker that works. */
function refuseWorker(start: FirstStart, missing: readonly string[]): RoleRefusal | undefined {
  const unreached = `could not reach ${joinNames(missing)}`;
  const addServer = `${anyway}. Then add what it calls to manifests.yaml, and set its address there`;
  const correctLog = `correct what its log says. If it lacks settings, which belong in manifests.yaml: ${anyway}`;
  if (start.exitCode !== undefined)
    return {
      what: `it ${missing.length > 0 ? `${unreached}, and ` : ''}exited with ${start.exitCode} before it opened a port${logOf(start)}`,
      fix: missing.length > 0 ? addServer : correctLog,
    };
  const noPort = `opened no port in ${watchedMinutes} minutes${logOf(start)}`;
  if (missing.length > 0) return { what: `it ${unreached}, and ${noPort}`, fix: addServer };
  return start.isRetrying ? { what: `it kept printing the same error, and ${noPort}`, fix: correctLog } : undefined;
}

function logOf({ lastLines }: FirstStart): string {
  const lines = [...new Set(lastLines)].map((line) => `\n      | ${line.slice(0, 200)}`);
  return lines.length === 0 ? '' : `. Its log ends with:${lines.join('')}`;
}

/** Any name on the internet has a stand-in, which accepts connections but knows nothing. */
function missingServers({ peers, unknownNames }: FirstStart): string[] {
  const servers = Object.entries(peers).flatMap(([name, { ip, error = 'no answer' }]) => {
    if (ip === undefined) return [`${name} (${error})`];
    return isOutside(ip) ? [`${name} (outside the cluster)`] : [];
  });
  const names = unknownNames.filter((name) => !Object.keys(peers).some((peer) => peer.startsWith(`${name}:`)));
  return [...servers, ...names.slice(0, 5).map((name) => `${name} (no such name)`)];
}
