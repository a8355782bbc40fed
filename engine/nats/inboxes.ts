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

/** Returns whether a subject is where another transport waits for a reply: as `own`, but of any host, and with a number. */
export function isTransportInbox(subject: string | undefined, own: string): boolean {
  return subject !== undefined && isOfAnyTransport(subject, own) && /^\d+$/.test(subject.split('.').at(-1) ?? '');
}

/** Returns whether a subject is one token below `own`, or below the same subject of another host. */
export function isOfAnyTransport(subject: string, own: string): boolean {
  const tokens = subject.split('.');
  const ownTokens = own.split('.');
  const hostIndex = ownTokens.length - 2;
  return (
    tokens.length === ownTokens.length + 1 &&
    ownTokens.every((token, index) => index === hostIndex || token === tokens[index])
  );
}
