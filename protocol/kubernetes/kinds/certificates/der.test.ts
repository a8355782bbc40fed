import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { isCertificate, parsePem, readRequestSubject } from './der.ts';

/** A request for CN=joe, O=devs, O=ops, made by `openssl req -new -newkey ed25519`. */
const request = `-----BEGIN CERTIFICATE REQUEST-----
MIGqMF4CAQAwKzEMMAoGA1UEAwwDam9lMQ0wCwYDVQQKDARkZXZzMQwwCgYDVQQK
DANvcHMwKjAFBgMrZXADIQABL6brr5PdPeDUG47OKa+Vx3RU83kzjDPyhUUms0Nd
nKAAMAUGAytlcANBAEcfRvRolHAvmPD/pINbtHgVoppAGoKP4ASkq47Bnw/mTW1x
mTvXB2PAGxAxVGludDOX9US0G7sY4rfx9CahWQI=
-----END CERTIFICATE REQUEST-----
`;

const bytesOf = (pem: string) => parsePem(pem)?.[0]?.bytes ?? new Uint8Array();

describe('PEM', () => {
  it('is read block by block, with or without headers', () => {
    const two = `${request}\n-----BEGIN KEY-----\nProc-Type: 4\n\nAAEC\n-----END KEY-----\n`;
    expect(parsePem(two)?.map(({ label, hasHeaders }) => [label, hasHeaders])).toEqual([
      ['CERTIFICATE REQUEST', false],
      ['KEY', true],
    ]);
    expect(parsePem('')).toEqual([]);
  });

  it.each([
    'hello',
    `${request}rest`,
    request.replace('END CERTIFICATE REQUEST', 'END CERTIFICATE'),
    '-----BEGIN A-----\n!\n-----END A-----',
  ])('is invalid with any other text: %j', (text) => expect(parsePem(text)).toBeUndefined());
});

describe('a certificate request', () => {
  it('has a readable subject', () => {
    expect(readRequestSubject(bytesOf(request))).toEqual(
      new Map([
        [3, ['joe']],
        [10, ['devs', 'ops']],
      ]),
    );
    expect(isCertificate(bytesOf(request))).toBe(true);
  });

  it('is invalid if it is truncated or followed by other bytes', () => {
    const bytes = bytesOf(request);
    for (let length = 0; length < bytes.length; length++) {
      expect(readRequestSubject(bytes.subarray(0, length))).toBeUndefined();
    }
    expect(readRequestSubject(new Uint8Array([...bytes, 0]))).toBeUndefined();
  });

  it('is read without an exception, whatever its bytes are', async () => {
    const bytes = bytesOf(request);
    await fc.assert(fc.property(fc.uint8Array({ maxLength: 200 }), (any) => void readRequestSubject(any)));
    await fc.assert(
      fc.property(fc.nat(bytes.length - 1), fc.nat(255), (at, value) => {
        const changed = Uint8Array.from(bytes);
        changed[at] = value;
        readRequestSubject(changed);
      }),
    );
  });
});
