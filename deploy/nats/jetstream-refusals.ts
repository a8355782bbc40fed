/** What JetStream's refusals mean for a cluster, by error code, and which setting of NATS mends each. */

import type { JetStreamApiError } from '@nats-io/jetstream';

/** What is wrong, as a sentence without its subject, and how to fix it. */
type Explanation = readonly [what: string, fix: string];

const fileSpace: Explanation = [
  'is out of JetStream storage',
  'raise max_file_store of the server, or max_file of the account; or remove what is not needed (nats stream ls, nats stream rm)',
];
const noQuorum: Explanation = [
  'has no quorum for JetStream',
  'start the missing servers: a majority of those with JetStream must be running, and all of them when a cluster first starts',
];
const noJetStream: Explanation = [
  'has no JetStream for this account',
  'start it with a store: nats-server --jetstream --store_dir DIR; if it has accounts, enable JetStream in this one; if JetStream is in another domain, set that: --nats-domain NAME',
];

/** The explanations, by the codes in nats-server's server/errors.json. */
const explanations: Readonly<Record<number, Explanation>> = {
  10002: fileSpace,
  10023: fileSpace,
  10047: fileSpace,
  10077: ['cannot write its files', 'check the server log: its disk may be full or not writable'],
  10028: [
    'is out of JetStream memory',
    'raise max_memory_store of the server, or max_mem of the account; or give the account file storage: max_file',
  ],
  10026: ['allows no more consumers in this account', 'raise max_consumers of the account'],
  10027: [
    'allows no more streams in this account',
    'raise max_streams of the account: a cluster needs three, its recording one more, and each lab one',
  ],
  10122: [
    'allows only smaller streams in this account',
    'raise disk_max_stream_bytes of the account: a cluster needs 16MB, a lab 8MB more than its files, and a recording its --max-bytes',
  ],
  10054: ['does not accept a message of this size', 'raise max_payload of the server'],
  10008: noQuorum,
  10009: noQuorum,
  10118: noQuorum,
  10039: noJetStream,
  10076: noJetStream,
};

/** Explains the answer of a server; JetStream's own words are in the result, too. */
export function explainRefusal({ code, message }: JetStreamApiError): Explanation {
  const [what, fix] = explanations[code] ?? ['refused the request', 'check the server log'];
  return [`${what}: ${message} (JetStream error ${code})`, fix];
}

/** Returns whether a refusal comes of an election, or of a stream that its hosts are about to create again (10059). */
export function isPassing({ code }: JetStreamApiError): boolean {
  return explanations[code] === noQuorum || code === 10059;
}

/** Explains that nobody answers for JetStream. */
export const noJetStreamExplanation = noJetStream;
