/** The images of Kubernetes's e2e tests. Their programs are in the add-on `e2e-images`. */

import { accountFiles } from '../../kernel/files/users.ts';
import type { ContainerProgram, RegistryImage } from '../../protocol/container-program.ts';

/** Returns an image whose entry point is a small Go program. */
function goImage(name: string, about: string, workload: ContainerProgram): RegistryImage {
  const image = `registry.k8s.io/e2e-test-images/${name}`;
  return { image, about, workload: { startupMs: 20, memoryBytes: 6_000_000, user: '0', ...workload } };
}

const agnhost: ContainerProgram = {
  entrypoint: ['/agnhost'],
  executables: { '/agnhost': 'agnhost', '/agnhost-2': 'agnhost' },
  resolver: 'musl',
  files: {
    '/localhost.crt': '-----BEGIN CERTIFICATE-----\n-----END CERTIFICATE-----\n',
    '/localhost.key': '',
    '/etc/os-release': 'NAME="Alpine Linux"\nID=alpine\n',
    '/etc/passwd': `${accountFiles['/etc/passwd']}user-defined-in-image:x:1000:1000::/home/user-defined-in-image:/bin/sh\n`,
    '/etc/group': `${accountFiles['/etc/group']}user-defined-in-image:x:1000:\ngroup-defined-in-image:x:50000:user-defined-in-image\n`,
  },
};

/** Returns one of the two versions of the update demo: a web server with a picture. */
function updateDemo(name: string): RegistryImage {
  return goImage(name, 'a web server of the e2e tests', {
    ...agnhost,
    cmd: ['test-webserver'],
    files: { ...agnhost.files, '/data.json': `{\n  "image": "${name}.jpg"\n}\n`, [`/${name}.jpg`]: '' },
  });
}

/** The images of the e2e tests that run a program. */
export const e2eImages: readonly RegistryImage[] = [
  goImage('agnhost', 'the test program of Kubernetes', { ...agnhost, cmd: ['pause'], defaultPorts: [8080] }),
  updateDemo('nautilus'),
  updateDemo('kitten'),
  goImage('nonewprivs', 'prints its effective user', { cmd: ['nnp'], executables: { '/usr/local/bin/nnp': 'nnp' } }),
  goImage('nonroot', 'a Linux with the user 1234', { user: '1234', exitAfterMs: 10 }),
  goImage('sample-apiserver', 'an aggregated API server', {
    entrypoint: ['/sample-apiserver'],
    executables: { '/sample-apiserver': 'sample-apiserver' },
  }),
  ...['glibc-dns-testing', 'jessie-dnsutils'].map((name) =>
    goImage(name, 'a Debian with `dig`', { startupMs: 0, exitAfterMs: 10 }),
  ),
];
