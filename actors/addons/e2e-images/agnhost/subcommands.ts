/** The subcommands of `agnhost`. */

import type { Program } from '../../../programs/program.ts';
import { connect } from './connect.ts';
import { crdConversionWebhook } from './crd-conversion-webhook.ts';
import { dnsServerList, dnsSuffix, etcHosts } from './dns-settings.ts';
import { entrypointTester } from './entrypoint-tester.ts';
import { grpcHealthChecking } from './grpc-health-checking.ts';
import { guestbook } from './guestbook.ts';
import { inClusterClient } from './in-cluster-client.ts';
import { issuerDiscovery } from './issuer-discovery.ts';
import { liveness } from './liveness.ts';
import { logsGenerator } from './logs-generator.ts';
import { mounttest } from './mounttest.ts';
import { netexec } from './netexec.ts';
import { nettest } from './nettest.ts';
import { nonewprivs } from './nonewprivs.ts';
import { pause } from './pause.ts';
import { portForwardTester } from './port-forward-tester.ts';
import { porter } from './porter.ts';
import { serveHostname } from './serve-hostname.ts';
import { testWebserver } from './test-webserver.ts';
import { webhook } from './webhook.ts';

/** The simulated subcommands, by name. */
export const subcommands: ReadonlyMap<string, Program> = new Map<string, Program>([
  ['crd-conversion-webhook', crdConversionWebhook],
  ['dns-server-list', dnsServerList],
  ['dns-suffix', dnsSuffix],
  ['entrypoint-tester', entrypointTester],
  ['etc-hosts', etcHosts],
  ['grpc-health-checking', grpcHealthChecking],
  ['inclusterclient', inClusterClient],
  ['liveness', liveness],
  ['logs-generator', logsGenerator],
  ['mounttest', mounttest],
  ['nonewprivs', nonewprivs],
  ['pause', pause],
  ['porter', porter],
  ['test-service-account-issuer-discovery', issuerDiscovery],
  ['connect', connect],
  ['guestbook', guestbook],
  ['netexec', netexec],
  ['nettest', nettest],
  ['port-forward-tester', portForwardTester],
  ['serve-hostname', serveHostname],
  ['test-webserver', testWebserver],
  ['webhook', webhook],
]);

/** The subcommands of agnhost 2.63. One that is not simulated fails, and the run says so. */
export const realSubcommands: readonly string[] =
  `audit-proxy connect crd-conversion-webhook dns-server-list dns-suffix entrypoint-tester etc-hosts external-metrics
  fake-gitserver fake-registry-server grpc-health-checking guestbook inclusterclient liveness logs-generator mounttest
  mtlsclient mtlsserver net netexec nettest no-snat-test no-snat-test-proxy nonewprivs pause podcertificatesigner
  port-forward-tester porter resource-consumer-controller serve-hostname stress tcp-reset
  test-service-account-issuer-discovery test-webserver webhook`.split(/\s+/);
