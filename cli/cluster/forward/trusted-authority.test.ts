/** Tests of the authority that configurations trust. */

import { describe, expect, it } from 'vitest';
import { trustPatch } from './trusted-authority.ts';

const service = { namespace: 'default', name: 'hook' };
const head = { apiVersion: 'v1', kind: 'Any', metadata: { name: 'a' } };

describe('trustPatch', () => {
  it('changes only the webhooks that name the Service', () => {
    const other = { name: 'b', clientConfig: { service: { ...service, name: 'other' } } };
    const webhooks = [{ name: 'a', clientConfig: { service } }, other];
    const patch = trustPatch({ ...head, webhooks } as typeof head, service, 'QQ==');
    expect(patch).toEqual({ webhooks: [{ name: 'a', clientConfig: { service, caBundle: 'QQ==' } }, other] });
    expect(trustPatch({ ...head, webhooks: [other] } as typeof head, service, 'QQ==')).toBeUndefined();
  });

  it('changes a conversion webhook and an APIService', () => {
    const conversion = { webhook: { clientConfig: { service } } };
    expect(trustPatch({ ...head, spec: { conversion } } as typeof head, service, 'QQ==')).toEqual({
      spec: { conversion: { webhook: { clientConfig: { caBundle: 'QQ==' } } } },
    });
    expect(trustPatch({ ...head, spec: { service } } as typeof head, service, 'QQ==')).toEqual({
      spec: { caBundle: 'QQ==' },
    });
  });

  it('leaves an APIService alone that checks no certificate, or trusts the authority already', () => {
    for (const setting of [{ insecureSkipTLSVerify: true }, { caBundle: 'QQ==' }])
      expect(trustPatch({ ...head, spec: { service, ...setting } } as typeof head, service, 'QQ==')).toBeUndefined();
  });
});
