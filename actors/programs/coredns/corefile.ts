/** The configuration of CoreDNS: what of a Corefile matters for its answers. */

import { parseDuration } from '../../../protocol/flags.ts';

/** The settings of a Corefile. */
export interface CoreDnsConfig {
  /** The zone of the names that the plugin `kubernetes` answers; undefined without it. */
  readonly domain: string | undefined;
  readonly ttl: number;
  /** The seconds for which answers are kept, and whether those about the cluster are among them. */
  readonly cache: number;
  readonly cachesCluster: boolean;
  /** The servers that are asked for all other names; none without the plugin `forward`. */
  readonly upstream: readonly string[];
  readonly maxConcurrent: number;
  /** How long it goes on to serve after SIGTERM. */
  readonly lameduckMs: number;
  /** Whether it reads a changed Corefile by itself, and whether it answers a whole search path at once. */
  readonly reloads: boolean;
  readonly isAutopath: boolean;
  /** The plugins whose work is not simulated. */
  readonly ignored: readonly string[];
}

/** An error in a Corefile, with which CoreDNS ends at its start. */
export class CorefileError extends Error {
  override readonly name = 'CorefileError';
}

interface Directive {
  readonly name: string;
  readonly args: readonly string[];
  readonly options: ReadonlyMap<string, readonly string[]>;
}

interface ServerBlock {
  readonly zones: readonly string[];
  readonly directives: readonly Directive[];
}

/** The plugins of CoreDNS's own build that change no answer, or whose effect is simulated. */
const simulated = new Set(
  `autopath bind bufsize cache cancel debug dnssec errors forward health kubernetes loadbalance log loop metadata
  minimal nsid pprof prometheus ready reload root timeouts trace whoami`.split(/\s+/),
);
/** The others (plugin.cfg). */
const others = new Set(
  `acl any auto azure chaos clouddns dns64 dnstap erratic etcd file geoip grpc grpc_server header hosts https https3
  import k8s_external local multisocket nomad on quic rewrite route53 secondary sign template tls transfer tsig
  view`.split(/\s+/),
);

/** Those of the others that leave the answers to pods as they are. */
const harmless = new Set(
  'chaos dnstap geoip grpc_server https https3 multisocket on quic sign tls transfer'.split(' '),
);

/** Returns whether a plugin that is not simulated can change the answers of the real server. */
export function changesAnswers(plugin: string): boolean {
  return !harmless.has(plugin);
}

/** Parses a Corefile. @throws CorefileError with CoreDNS's own message */
export function parseCorefile(text: string, path = 'Corefile'): CoreDnsConfig {
  const blocks = parseBlocks(text, path);
  const all = blocks.flatMap(({ directives }) => directives);
  const find = (name: string) => all.find((one) => one.name === name);
  const kubernetes = find('kubernetes');
  const cluster = blocks.find(({ directives }) => directives.some((one) => one === kubernetes));
  const rest = blocks.find(({ zones }) => zones.includes('.'));
  const forward = rest?.directives.find(({ name }) => name === 'forward');
  const domain = kubernetes && zoneOf([...kubernetes.args, ...(cluster?.zones ?? [])]);
  const cache = cluster?.directives.find(({ name }) => name === 'cache') ?? find('cache');
  return {
    domain,
    ttl: Number(kubernetes?.options.get('ttl')?.[0] ?? 5),
    cache: cache === undefined ? 0 : Number(cache.args[0] ?? 3600),
    cachesCluster: cache !== undefined && !(cache.options.get('disable') ?? []).includes(domain ?? ''),
    upstream: forward?.args.slice(1) ?? [],
    maxConcurrent: Number(forward?.options.get('max_concurrent')?.[0] ?? 0) || Number.POSITIVE_INFINITY,
    lameduckMs: parseDuration(find('health')?.options.get('lameduck')?.[0] ?? '0') ?? 0,
    reloads: find('reload') !== undefined,
    isAutopath: find('autopath')?.args.some((arg) => arg.startsWith('@kubernetes')) === true,
    ignored: [...new Set(all.map(({ name }) => name).filter((name) => others.has(name)))],
  };
}

/** Returns the first zone that is not one of addresses, without a final dot. */
function zoneOf(zones: readonly string[]): string | undefined {
  const names = zones.map((zone) => zone.replace(/\.$/, '')).filter((zone) => zone !== '' && !zone.endsWith('.arpa'));
  return names[0];
}

/** Each line has the words before a brace or the end of the line. */
interface Line {
  readonly words: readonly string[];
  readonly number: number;
  readonly opens: boolean;
}

function parseBlocks(text: string, path: string): ServerBlock[] {
  const fail = (number: number, reason: string) =>
    new CorefileError(`${path}:${number} - Error during parsing: ${reason}`);
  const blocks: ServerBlock[] = [];
  let block: { zones: string[]; directives: Directive[] } | undefined;
  let options: Map<string, readonly string[]> | undefined;
  let last = 0;
  for (const { words, number, opens } of linesOf(text)) {
    last = number;
    const [name = '', ...args] = words;
    if (name === '}') {
      if (options !== undefined) options = undefined;
      else if (block !== undefined) block = undefined;
      else throw fail(number, "Unexpected '}' because no matching opening brace");
    } else if (block === undefined) {
      block = { zones: words.map(zoneOfKey), directives: [] };
      blocks.push(block);
      if (!opens) throw fail(number, `Unknown directive '${name}'`);
    } else if (options !== undefined) options.set(name, [...(options.get(name) ?? []), ...args]);
    else {
      if (!simulated.has(name) && !others.has(name)) throw fail(number, `Unknown directive '${name}'`);
      const own = new Map<string, readonly string[]>();
      block.directives.push({ name, args, options: own });
      if (opens) options = own;
    }
  }
  if (block !== undefined) throw fail(last, 'Unexpected EOF');
  return blocks;
}

/** Returns the zone of a server: `dns://cluster.local:53` is `cluster.local`, and `:53` is the root. */
function zoneOfKey(key: string): string {
  const zone = key.replace(/^\w+:\/\//, '').replace(/:\d+$/, '');
  return zone === '' ? '.' : zone.replace(/,$/, '');
}

function linesOf(text: string): Line[] {
  const lines: Line[] = [];
  for (const [index, line] of text.split('\n').entries()) {
    const words = line.trim().split(/\s+/);
    const comment = words.findIndex((word) => word.startsWith('#'));
    const kept = (comment < 0 ? words : words.slice(0, comment)).filter((word) => word !== '');
    if (kept.length === 0) continue;
    const opens = kept.at(-1) === '{';
    lines.push({ words: opens ? kept.slice(0, -1) : kept, number: index + 1, opens });
  }
  return lines;
}
