/** A line of a log has no secret, and is still JSON. */

import { expect, test } from 'vitest';
import { secretFilter } from './secrets.ts';

const logged = (text: string, known: string[] = []) => JSON.parse(secretFilter(known)(JSON.stringify(text)));

test.each([
  ['the user of a URL', 'nats://admin:pw@host:4222', 'nats://host:4222'],
  ['a bearer token', 'Bearer 0123456789abcdef', 'Bearer …'],
  ['basic authentication', `Basic ${btoa('admin:password')}`, 'Basic …'],
  ['a private key', 'key -----BEGIN EC PRIVATE KEY-----\nabc\n', 'key …'],
  ['a key in a kubeconfig', `key ${btoa('-----BEGIN EC PRIVATE KEY-----')}`, 'key …'],
  ['a JSON Web Token', 'token eyJhbGciOiJub25lIn0.e30.c2ln', 'token …'],
  ['the seed of an nkey', `seed SU${'A'.repeat(56)}`, 'seed …'],
])('hides %s', (_, text, shown) => {
  expect(logged(text)).toBe(shown);
});

test.each(['a bearer token is needed', 'https://host/users/a@b', `user U${'A'.repeat(55)}`])('keeps "%s"', (text) => {
  expect(logged(text)).toBe(text);
});

test.each([
  ['is hidden each time', ['hushhush'], 'hushhush, hushhush', '…, …'],
  ['is hidden where JSON escapes it', ['hush"hush'], 'hush"hush', '…'],
  ['is hidden where a URL escapes it', ['hush/hush'], '?key=hush%2Fhush', '?key=…'],
  ['is hidden whole if it contains another', ['hushhush', 'hushhush-admin'], 'hushhush-admin', '…'],
  ['stays if it may be a common word', ['cluster'], 'the cluster is up', 'the cluster is up'],
])('a known secret %s', (_, known, text, shown) => {
  expect(logged(text, known)).toBe(shown);
});
