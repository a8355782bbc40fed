/**
 * Goal: `dig`, `host`, `nslookup` and `getent` get the records that CoreDNS has, from the built-in DNS and from pods.
 *
 * Method: a pod with a hostname asks about Services of each type. The formats are those of BIND 9.18 and BusyBox.
 */

import { describe, expect, test } from 'vitest';
import { coreDnsManifests } from '../../cluster/manifests/core-dns.ts';
import type { Pod } from '../../protocol/objects.ts';
import { startTestCluster } from '../test-cluster.ts';
import { idlePod, webService } from '../web.ts';

const zone = 'default.svc.cluster.local';

describe.each(['built in', 'in pods'])('DNS %s', (place) => {
  const cluster = startTestCluster({ nodes: 1 });
  if (place === 'in pods') for (const { object } of coreDnsManifests('cluster.local')) cluster.create(object);
  const ports = [{ name: 'http', port: 80 }];
  cluster.create(webService({ clusterIP: '10.96.7.7', ports }));
  cluster.create(webService({ clusterIP: 'None', ports }, { name: 'crew' }));
  cluster.create(webService({ type: 'ExternalName', externalName: 'api.example.com' }, { name: 'partner' }));
  const containers = [{ name: 'tools', image: 'example.com/tools:1' }];
  cluster.create(
    idlePod({ name: 'tools', labels: { app: 'web' } }, { hostname: 'anna', subdomain: 'crew', containers }),
  );
  cluster.until('the pods are ready', () => cluster.readyPods().length === cluster.pods().length);
  cluster.advance(20_000);
  const ip = cluster.get<Pod>('pods', 'tools').status?.podIP ?? '';
  const run = (command: string) => cluster.exec('tools', command.split(' '));

  test.each([
    [`dig +short web.${zone}`, '10.96.7.7\n'],
    [`dig +short web.${zone} AAAA`, ''],
    ['dig +short web', ''],
    ['dig +short +search +tcp web', '10.96.7.7\n'],
    ['dig +short +search _http._tcp.web SRV', `0 100 80 web.${zone}.\n`],
    ['dig +short +search -t srv crew', `0 100 80 anna.crew.${zone}.\n`],
    ['dig +short -x 10.96.7.7', `web.${zone}.\n`],
    [`dig +short partner.${zone} CNAME`, 'api.example.com.\n'],
    ['dig +short dns-version.cluster.local TXT', '"1.1.0"\n'],
    ['dig +short 10-1-2-3.default.pod.cluster.local', '10.1.2.3\n'],
    [`dig +short @8.8.8.8 web.${zone}`, ''],
    ['dig +noall +answer -x 10.96.7.7', `7.7.96.10.in-addr.arpa.\t30\tIN\tPTR\tweb.${zone}.\n`],
    ['host 10.96.7.7', `7.7.96.10.in-addr.arpa domain name pointer web.${zone}.\n`],
    ['host -t aaaa web', `web.${zone} has no AAAA record\n`],
    ['getent hosts 10.96.7.7', `10.96.7.7       web.${zone}\n`],
    ['hostname -f', `anna.crew.${zone}\n`],
  ])('%s', (command, output) => {
    expect(run(command)).toEqual({ exitCode: 0, output });
  });

  test('has the names of endpoints, and follows an ExternalName', () => {
    expect(run(`dig +short -x ${ip}`).output.split('\n')).toContain(`anna.crew.${zone}.`);
    expect(run('getent ahostsv4 anna').output).toContain(`${ip.padEnd(15)} STREAM anna.crew.${zone}\n`);
    expect(run('dig +short +search partner').output).toMatch(/^api\.example\.com\.\n198\.18\.\S+\n$/);
    expect(run('nslookup -type=srv _http._tcp.web').output).toContain(`\tservice = 0 100 80 web.${zone}\n`);
  });

  test('denies a name with the SOA of its zone', () => {
    const { exitCode, output } = run(`dig nobody.${zone}`);
    expect(exitCode).toBe(0);
    expect(output).toMatch(/status: NXDOMAIN.*\n;; flags: qr aa rd; QUERY: 1, ANSWER: 0, AUTHORITY: 1/);
    expect(output).toContain('AUTHORITY SECTION:\ncluster.local.\t\t30\tIN\tSOA\tns.dns.cluster.local. hostmaster.');
    expect(run('host nobody')).toEqual({ exitCode: 1, output: 'Host nobody not found: 3(NXDOMAIN)\n' });
    expect(run('dig +short cluster.local NS').output).toMatch(place === 'in pods' ? /^kube-dns\./ : /^ns\.dns\./);
  });

  test('over TCP needs a policy that allows TCP', () => {
    const spec = { podSelector: {}, policyTypes: ['Egress'], egress: [{ ports: [{ port: 53, protocol: 'UDP' }] }] };
    cluster.create({ apiVersion: 'networking.k8s.io/v1', kind: 'NetworkPolicy', metadata: { name: 'udp' }, spec });
    cluster.advance(5000);
    expect(run('dig +short +search web').output).toBe('10.96.7.7\n');
    expect(run('dig +short +search +tcp web').exitCode).toBe(9);
  });
});
