/** What the preload does when its process checks the certificate of a server. */

import { standInName } from '../../kernel/files/authority.ts';

/** The part of Node's binding that stands below a `TLSSocket`. */
export interface TlsHandle {
  verifyError(): { code?: string } | null;
  getPeerCertificate(): { subject?: { CN?: string }; valid_from?: string } | null;
}

/** A certificate that is early by less may be so because a fault has set the clock back. */
const skewMsMax = 86_400_000;

function fieldOf(object: object, symbol: string) {
  const key = Object.getOwnPropertySymbols(object).find(({ description }) => description === symbol);
  return key && Reflect.get(object, key);
}

/** Lets a handle take the certificate that stands in for a simulated server's, and name one that the story is too early for. */
export function watchCertificate(handle: TlsHandle, omit: (what: string) => void): void {
  const { verifyError } = handle;
  handle.verifyError = () => {
    const error = verifyError.call(handle);
    const { subject, valid_from: validFrom = '' } = (error && handle.getPeerCertificate()) ?? {};
    if (error?.code === 'CERT_NOT_YET_VALID' && Date.parse(validFrom) - Date.now() > skewMsMax)
      omit('the day on which a certificate is valid (set "date" in the story)');
    if (subject?.CN !== standInName) return error;
    const options = fieldOf(fieldOf(handle, 'owner_symbol'), 'connect-options');
    if (options) options.checkServerIdentity = () => undefined;
    return null;
  };
}
