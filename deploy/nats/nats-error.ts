/** Explanations of NATS's errors for people: JetStream is disabled, full, without a quorum, or not permitted. */

import { JetStreamApiError } from '@nats-io/jetstream';
import type { ServerConnection } from './bucket-store.ts';
import { HostsError } from './hosts-error.ts';
import { explainRefusal, noJetStreamExplanation } from './jetstream-refusals.ts';

/**
 * Turns an error of NATS into one for people; any other error is returned unchanged. `activity` is what was tried.
 * `isOpen` says that the bucket was there before, so that JetStream must be enabled.
 */
export function explainNatsError(
  error: unknown,
  connection: ServerConnection,
  activity: string,
  { isOpen = false } = {},
): unknown {
  if (!(error instanceof Error) || error instanceof HostsError) return error;
  const subject = serverOf(connection);
  const [what, fix] = describe(error, isOpen) ?? [undefined, undefined];
  if (what === undefined) return error;
  return new HostsError('nats', subject, `${what}, while ${activity}`, fix, { cause: error });
}

/**
 * Returns whether nobody has taken a request: its bucket is not there, or its servers elect a leader. NATS does not tell
 * which.
 */
export function hasNoResponder(error: unknown): boolean {
  const names = ['NoRespondersError', 'JetStreamNotEnabled'];
  return (
    error instanceof Error &&
    causeChain(error).some(({ name }) => names.includes(name)) &&
    !causeChain(error).some((one) => one instanceof JetStreamApiError)
  );
}

/** Returns the server's name for people. */
export function serverOf(connection: ServerConnection): string {
  return `NATS at ${connection.getServer()}`;
}

function describe(error: Error, isOpen: boolean): readonly [string, string] | undefined {
  const chain = causeChain(error);
  const findNamed = (...names: string[]) => chain.find((one) => names.includes(one.name));
  const denied = findNamed('PermissionViolationError') as (Error & { operation: string; subject: string }) | undefined;
  if (denied !== undefined) {
    const action = denied.operation === 'subscription' ? 'subscribe' : 'publish to';
    const fix = denied.subject.startsWith('_INBOX.')
      ? 'give the host the name that its user has in users.yaml: --name NAME'
      : 'permit it in the server: deploy/nats has a configuration with what a host needs';
    return [`does not let this user ${action} ${denied.subject}`, fix];
  }
  const answer = chain.find((one): one is JetStreamApiError => one instanceof JetStreamApiError);
  if (answer !== undefined) return explainRefusal(answer);
  if (chain.some(({ message }) => message.includes('max_payload'))) {
    return ['takes no message of this size', 'raise max_payload of the server to 1MB, the default'];
  }
  if (hasNoResponder(error)) {
    if (!isOpen) return noJetStreamExplanation;
    return [
      'has no leader for what it keeps',
      'wait for the election, which takes seconds; if it goes on, start the missing servers: a majority has to run',
    ];
  }
  if (findNamed('TimeoutError') !== undefined) {
    return [
      'does not answer for JetStream',
      'see in the log of the server whether its disk is full (make room, and start it again) or a majority of the servers is missing',
    ];
  }
  if (findNamed('ClosedConnectionError', 'DrainingConnectionError', 'ConnectionError') !== undefined) {
    return ['is not connected any more', 'see why it ended the connection in the log of the server'];
  }
  return undefined;
}

function causeChain(error: Error): Error[] {
  const errors: Error[] = [];
  for (let cause: unknown = error; cause instanceof Error && !errors.includes(cause); cause = cause.cause)
    errors.push(cause);
  return errors;
}
