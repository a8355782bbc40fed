/** The subjects that a host replies to. */

/**
 * A client chooses its reply subject freely, and NATS checks only the host's permission for it. Any other form would let
 * the client write to a component or a bucket through the host.
 */
const inboxForm = /^_(?:INBOX|R_)[^\s*>]{1,250}$/;

/** Returns whether a subject is an inbox of a NATS client. */
export function isInbox(subject: string | undefined): subject is string {
  return subject !== undefined && inboxForm.test(subject);
}
