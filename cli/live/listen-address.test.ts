/** How clients reach an API gateway: what `--listen` and `--advertise` mean. */

import { expect, test } from 'vitest';
import { listenAddressOf, parseAdvertisedHost, parseListenHost } from './listen-address.ts';

test('the kubeconfig and the certificate have the advertised name', () => {
  const { listen, certificateNames, kubeconfigHost } = listenAddressOf({ listen: '0.0.0.0', advertise: 'troupe-api' });
  expect([listen, certificateNames.includes('troupe-api'), kubeconfigHost]).toEqual(['0.0.0.0', true, 'troupe-api']);
  expect(listenAddressOf({ listen: '10.0.0.1' })).toMatchObject({ listen: '10.0.0.1', kubeconfigHost: undefined });
});

test.each(['https://api', 'api:6443', '', '-api'])('--advertise %j is refused', (text) => {
  expect(() => parseAdvertisedHost(text)).toThrow('must be a host name or an address');
});

test.each(['api.example.com', '10.0.0.1', '::1'])('--advertise %s is taken', (text) => {
  expect(parseAdvertisedHost(text)).toBe(text);
});

test.each(['127.0.0.1:25801', 'localhost:80', '[::1]:80'])('the address %s to listen on has a port', (text) => {
  expect(() => parseListenHost(text, 'page-listen', 'page-port')).toThrow('--page-listen takes no port');
});

test.each(['0.0.0.0', 'localhost', '::1', 'fe80::1'])('the address %s to listen on has no port', (text) => {
  expect(parseListenHost(text, 'page-listen', 'page-port')).toBe(text);
});
