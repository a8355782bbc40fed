/** Explanations of NATS's errors for people: JetStream is disabled, full, without a quorum, or not permitted. */

import { JetStreamApiError } from '@nats-io/jetstream';
import { errors } from 'nats';
import type { ServerConnection } from './bucket-store.ts';
import { HostsError } from './hosts-error.ts';
import { explainRefusal, isPassing, noJetStreamExplanation } from './jetstream-refusals.ts';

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
  const [what, fix] = describe(error, isOpen, connection.info?.cluster !== undefined) ?? [undefined, undefined];
  if (what === undefined) return error;
  return new HostsError('nats', subject, `${what}, while ${activity}`, fix, { cause: error });
}

/**
 * Returns whether nobody has taken a request. For JetStream, its bucket is not there, or its servers elect a leader. NATS
 * does not tell which.
 */
export function hasNoResponder(error: unknown): boolean {
  const chain = error instanceof Error ? causeChain(error) : [];
  return (
    chain.some((one) => one instanceof errors.NoRespondersError || one.name === 'JetStreamNotEnabled') &&
    !chain.some((one) => one instanceof JetStreamApiError)
  );
}

/** Returns whether an error only says that NATS is not there at the moment, elects its leaders, or has lost a stream. */
export function isNatsOutage(error: Error): boolean {
  const names = ['TimeoutError', 'ClosedConnectionError', 'DrainingConnectionError', 'ConnectionError', 'RequestError'];
  const isAway = (one: Error) => (one instanceof JetStreamApiError ? isPassing(one) : names.includes(one.name));
  const chain = causeChain(error);
  return (
    !chain.some(({ name }) => name === 'PermissionViolationError') && (hasNoResponder(error) || chain.some(isAway))
  );
}

/** Returns the server's name for people. */
export function serverOf(connection: ServerConnection): string {
  return `NATS at ${connection.getServer()}`;
}

function describe(error: Error, isOpen: boolean, isClustered: boolean): readonly [string, string] | undefined {
  const chain = causeChain(error);
  const findNamed = (...names: string[]) => chain.find((one) => names.includes(one.name));
  const denied = findNamed('PermissionViolationError') as (Error & { operation: string; subject: string }) | undefined;
  if (denied !== undefined) {
    const action = denied.operation === 'subscription' ? 'subscribe' : 'publish to';
    const fix = denied.subject.startsWith('_INBOX.')
      ? 'give the host the name that its user has in users.yaml: --name NAME'
      : 'allow it in the server configuration: deploy/nats has an example with the permissions that a host needs';
    return [`does not let this user ${action} ${denied.subject}`, fix];
  }
  const answer = chain.find((one): one is JetStreamApiError => one instanceof JetStreamApiError);
  if (answer !== undefined) return explainRefusal(answer);
  if (chain.some(({ message }) => message.includes('max_payload'))) {
    return ['does not accept a message of this size', 'raise max_payload of the server to 1MB, the default'];
  }
  if (hasNoResponder(error)) {
    if (!isOpen) return noJetStreamExplanation;
    return [
      'has no leader for the bucket',
      'wait for the election, which takes seconds; if this persists, start the missing servers: a majority must be running',
    ];
  }
  if (findNamed('TimeoutError') !== undefined) {
    return [
      'does not answer JetStream requests',
      isClustered
        ? 'check that a majority of the servers is running, then their logs: a disk may be full'
        : 'check the server log: its disk may be full (free some space and restart it)',
    ];
  }
  if (findNamed('ClosedConnectionError', 'DrainingConnectionError', 'ConnectionError') !== undefined) {
    return ['is no longer connected', 'check the server log for why it closed the connection'];
  }
  return undefined;
}

function causeChain(error: Error): Error[] {
  const errors: Error[] = [];
  for (let cause: unknown = error; cause instanceof Error && !errors.includes(cause); cause = cause.cause)
    errors.push(cause);
  return errors;
}
