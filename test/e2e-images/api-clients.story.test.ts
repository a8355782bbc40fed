/** The subcommands of agnhost that call the API server with a pod's token. */

import { beforeAll, expect, test } from 'vitest';
import { startTestCluster, type TestCluster } from '../test-cluster.ts';
import { exitCodeOf, startPod } from './image-cluster.ts';

let cluster: TestCluster;

function startWithToken(name: string, args: readonly string[], mountPath: string, audience = ''): void {
  const sources = [{ serviceAccountToken: { path: 'token', audience, expirationSeconds: 600 } }];
  const volumes = [{ name: 'token', projected: { sources } }];
  startPod(cluster, name, { args, volumeMounts: [{ name: 'token', mountPath }] }, { volumes });
}

beforeAll(() => {
  cluster = startTestCluster({ nodes: 1 });
});

test("a token is verified by the issuer's documents, for its audience alone", () => {
  for (const audience of ['vault', 'other'])
    startWithToken(
      audience,
      ['test-service-account-issuer-discovery', '--token-path=/t/token', `--audience=${audience}`],
      '/t',
      'vault',
    );
  expect([exitCodeOf(cluster, 'vault'), exitCodeOf(cluster, 'other')]).toEqual([0, 1]);
  expect(String(cluster.logs('other'))).toContain('expected audience "other"');
});

test('inclusterclient goes on with the next token', () => {
  startWithToken('client', ['inclusterclient', '--poll-interval=240'], '/var/run/secrets/kubernetes.io/serviceaccount');
  cluster.advance(730_000);
  const log = String(cluster.logs('client'));
  expect(new Set(log.match(/authz_header=[\w-]+/g)).size).toBe(2);
  expect(log).not.toContain('status=failed');
});
