/** The DNS settings and the hosts file that the kubelet gives a pod. */

import * as fc from 'fast-check';
import { writeHostsFile } from '../../../actors/network/resolver/hosts-file.ts';
import { podDns } from '../../../actors/network/resolver/pod-dns.ts';
import { parseResolvConf } from '../../../actors/network/resolver/resolv-conf.ts';
import { decision } from '../decision.ts';

const domain = fc.oneof(
  { weight: 8, arbitrary: fc.constantFrom('corp.example', 'a.corp.example', 'svc.cluster.local', 'lab', 'b.', '.') },
  { weight: 1, arbitrary: fc.constantFrom('long.'.repeat(30), 'longer.'.repeat(40)).map((text) => text.slice(0, -1)) },
);
const address = fc.constantFrom('10.96.0.10', '1.1.1.1', '8.8.8.8', '192.168.0.2', '192.168.0.3');
const optionText = fc.constantFrom('ndots:2', 'ndots:5', 'timeout:1', 'rotate', 'attempts:3', 'ndots');

const hostFile = fc
  .array(
    fc.oneof(
      fc.array(domain, { minLength: 1, maxLength: 5 }).map((all) => `search ${all.join(' ')}`),
      address.map((one) => `nameserver ${one}`),
      fc.array(optionText, { minLength: 1, maxLength: 3 }).map((all) => `options ${all.join(' ')}`),
      fc.constantFrom('# a comment', '', '  search  lab '),
    ),
    { maxLength: 6 },
  )
  .map((lines) => `${lines.join('\n')}\n`);

const dnsConfig = fc.record(
  {
    nameservers: fc.array(address, { maxLength: 3 }),
    searches: fc.array(fc.oneof({ weight: 9, arbitrary: domain }, domain), { maxLength: 20 }),
    options: fc.array(
      fc.record(
        { name: fc.constantFrom('ndots', 'timeout', 'rotate'), value: fc.constantFrom('1', '2', '5') },
        { requiredKeys: ['name'] },
      ),
      { maxLength: 3 },
    ),
  },
  { requiredKeys: [] },
);

const pod = fc
  .record(
    {
      dnsPolicy: fc.constantFrom('ClusterFirst', 'ClusterFirst', 'ClusterFirstWithHostNet', 'Default', 'None'),
      hostNetwork: fc.boolean(),
      dnsConfig,
    },
    { requiredKeys: ['dnsPolicy'] },
  )
  .map((spec) => ({ metadata: { name: 'web', namespace: 'shop' }, spec }));

const alias = fc.record({
  ip: address,
  hostnames: fc.array(fc.constantFrom('foo.local', 'bar', 'db.corp'), { minLength: 1, maxLength: 3 }),
});

export const decisions = [
  decision({
    name: "kubelet: a pod's resolv.conf",
    upstream: 'dns.Configurer.GetPodDNS',
    input: fc.record({ pod, hostFile }),
    decide: ({ pod: { metadata, spec }, hostFile }) => {
      const node = { clusterDomain: 'cluster.local', host: parseResolvConf(hostFile) };
      const { settings, warnings } = podDns(spec as Parameters<typeof podDns>[0], metadata.namespace, node);
      const { servers, searches, options } = settings;
      // Kubernetes leaves their order to chance.
      return { servers, searches, options: [...options].sort(), warnings };
    },
  }),
  decision({
    name: "kubelet: a pod's hosts file",
    upstream: 'kubelet.managedHostsFileContent',
    kept: 20,
    input: fc.record({
      domain: fc.constantFrom('', 'db.shop.svc.cluster.local'),
      aliases: fc.array(alias, { maxLength: 3 }),
    }),
    decide: ({ domain, aliases }) =>
      writeHostsFile('web-0', '10.244.1.2', { ...(domain !== '' && { domain }), hostAliases: aliases }),
  }),
];
