/** The file `/etc/hosts` of a pod, as the kubelet writes it. */

import type { PodNames } from '../../../protocol/messages/cri.ts';
import { appendTo } from '../../../protocol/multimap.ts';

const local = `127.0.0.1\tlocalhost
::1\tlocalhost ip6-localhost ip6-loopback
fe00::0\tip6-localnet
fe00::0\tip6-mcastprefix
fe00::1\tip6-allnodes
fe00::2\tip6-allrouters
`;

/** Returns the file of a pod. On the host network it is that of the node, and so are `hostname` and `ip`. */
export function writeHostsFile(hostname: string, ip: string, names: PodNames = {}): string {
  const { domain, hostAliases = [], isOfHost = false } = names;
  const host = domain === undefined ? hostname : `${hostname}.${domain}\t${hostname}`;
  const header = `# Kubernetes-managed hosts file${isOfHost ? ' (host network)' : ''}.\n`;
  const text = `${header}${local}${ip}\t${host}\n`;
  if (hostAliases.length === 0) return text;
  const aliases = hostAliases.map((alias) => `${alias.ip ?? ''}\t${(alias.hostnames ?? []).join('\t')}\n`);
  return `${text}\n# Entries added by HostAliases.\n${aliases.join('')}`;
}

/** Returns the file of a node. */
export function writeNodeHostsFile(node: string, ip: string): string {
  return `${local}${ip}\t${node}\n`;
}

/** Returns the IPv4 addresses by name. */
export function parseHostsFile(text: string): Map<string, string[]> {
  const addresses = new Map<string, string[]>();
  for (const line of text.split('\n')) {
    const [ip = '', ...names] = (line.split('#', 1)[0] ?? '').trim().split(/\s+/);
    if (ip.includes(':')) continue;
    for (const name of names) appendTo(addresses, name.toLowerCase(), ip);
  }
  return addresses;
}
