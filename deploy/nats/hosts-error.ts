/** The errors of a cluster of several hosts, in words for people. */

/** The kind of an error, for code that reacts to it. */
export type HostsErrorCode =
  /** There is no such cluster on these NATS servers. */
  | 'no-cluster'
  /** Another live process has this host's name. */
  | 'in-use'
  /** Another host has what was requested, or none of it is left. */
  | 'had'
  /** A member of etcd, or a node with volumes, was requested without its data. */
  | 'no-data'
  /** The request differs from the options that the host or the cluster was created with. */
  | 'differs'
  /** The hosts run other code than this process. */
  | 'other-code'
  /** Another process has the claim of this host now. */
  | 'lost'
  /** The request is not valid. */
  | 'bad-ask'
  /** NATS fails, or lacks what is needed. */
  | 'nats';

/** An expected error: what is wrong, and how to fix it. */
export class HostsError extends Error {
  override readonly name = 'HostsError';
  readonly code: HostsErrorCode;
  /** The thing that the error is about, as its user knows it: `host b`, `NATS at localhost:4222`. */
  readonly subject: string;
  /** What is wrong with it: a sentence without its subject or full stop. */
  readonly what: string;
  readonly fix: string;

  constructor(code: HostsErrorCode, subject: string, what: string, fix: string, options?: ErrorOptions) {
    super(`${subject} ${what}`, options);
    this.code = code;
    this.subject = subject;
    this.what = what;
    this.fix = fix;
  }
}
