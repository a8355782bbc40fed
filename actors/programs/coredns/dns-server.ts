/**
 * A container that is a DNS server of the cluster, as CoreDNS: it reads Services and EndpointSlices with the rights of its
 * pod, answers by its Corefile, and uses processor time and memory for each query.
 *
 * Without the API it goes on with what it has read, until that expires. If it has read nothing yet, it is not ready, and
 * knows no names.
 */

import { reportOmission } from '../../../protocol/assumptions.ts';
import type { InformerChanged } from '../../../protocol/messages/informer.ts';
import type { Lookup, NameResolve } from '../../../protocol/messages/network.ts';
import type { EndpointSlice, Service } from '../../../protocol/objects.ts';
import { applyChanges, byService, makeStore } from '../../client-go/store.ts';
import { type DnsRules, prepareReply } from '../../network/dns-server/answers.ts';
import { noteLookalikes } from '../../network/dns-server/lookalike-names.ts';
import { makeOutsideCache } from '../../network/dns-server/outside-answers.ts';
import { type BuiltInProcess, defineBuiltIn } from '../built-in-program.ts';
import { userOf, variablesOf } from '../pod-access.ts';
import type { ApiReply } from '../program.ts';
import { respondAsDescribed } from '../workload/described-response.ts';
import { type CoreDnsConfig, CorefileError, changesAnswers, parseCorefile } from './corefile.ts';
import { type DnsServerState, dnsBytes, isUnready, type OpenLookup } from './dns-state.ts';

const services = 'services';
const slices = 'endpointslices.discovery.k8s.io';
const watched = [services, slices];

/** The ms after which a server without the right to read tries again, and after which it reads a changed Corefile. */
const retryMs = 10_000;
const reloadMs = 30_000;

/** How long other servers need, if the image does not say. */
export const forwardLatencyMs = 10;
/** The processor time of a query, as measured for CoreDNS. */
export const queryCpuMs = 0.056;

type DnsNote = 'read-services' | 'reload-corefile' | OpenLookup;
type DnsProcess = BuiltInProcess<DnsServerState, DnsNote>;

/** The program behind `workload.dnsServer`. */
export const coreDns = defineBuiltIn<DnsServerState, DnsNote>({
  name: 'coredns',
  runsIn: ({ workload }) => workload.dnsServer !== undefined,
  onStart: startDnsServer,
  onRequest(process, request) {
    const isWaiting = isUnready(process.state, request.path) && !process.failsProbe(request.path);
    respondAsDescribed(process, request, isWaiting ? 503 : undefined);
  },
  onApiReply: handleRead,
  onObjects: handleChanges,
  onListed: handleListed,
  onLookup: handleLookup,
  onComputed: (process, note) => answerLookup(process, note as OpenLookup),
  onTimer: (process, note) => (note === 'read-services' ? readServices(process) : reloadConfig(process)),
  // The plugin `reload` reads a changed Corefile after a while.
  onFileChanged(process, path) {
    if (process.state.config.reloads && path.endsWith('Corefile')) process.setTimer(reloadMs, 'reload-corefile');
  },
  onHang: dropLookups,
  onExit(process) {
    process.stopWatching(watched);
    process.state = undefined;
  },
  memoryBytes: ({ state, workload }) => dnsBytes(state, workload.dnsServer),
  lameDuckMs: ({ state }) => state.config.lameduckMs,
});

/** Starts the server. With an error in its Corefile it ends. */
function startDnsServer(process: DnsProcess): void {
  const config = readConfig(process);
  if (config === undefined) {
    process.exit(1);
    return;
  }
  process.state = {
    config,
    services: makeStore(),
    slices: makeStore(),
    outside: makeOutsideCache(),
    kept: new Map(),
    synced: new Set(),
    endpoints: 0,
    forwarded: 0,
    open: 0,
    isUnsynced: true,
  };
  if (config.domain === undefined) return;
  process.log('[INFO] plugin/kubernetes: waiting for Kubernetes API before starting server');
  readServices(process);
}

function readConfig(process: DnsProcess): CoreDnsConfig | undefined {
  const path = variablesOf(process).conf ?? '/Corefile';
  const text = process.readFile(path) ?? '';
  try {
    const config = parseCorefile(text, path);
    for (const name of config.ignored) {
      process.log(`[WARNING] plugin/${name}: has no effect in this simulation`);
      reportOmission(process.actor, { name: 'dns', subject: name, text: `the CoreDNS plugin ${name} has no effect` });
    }
    return config;
  } catch (error) {
    if (!(error instanceof CorefileError)) throw error;
    process.log(error.message, 'stderr');
    return undefined;
  }
}

/** Finds out whether the server may read the API, and then watches it. */
function readServices(process: DnsProcess): void {
  const list = { verb: 'list', resource: services, limit: 1, resourceVersion: '0' } as const;
  process.callApi(list, 'read-services', { deadlineMs: retryMs });
}

/** Handles the answer to that request. A server whose records expire asks again and again. */
function handleRead(process: DnsProcess, { error }: ApiReply): void {
  if (error === undefined) {
    for (const resource of watched) process.watch({ resource, ...userOf(process) });
    process.state.readMs = process.monotonic();
    if (process.workload.dnsServer?.expireMs === undefined) return;
  } else process.log(`[ERROR] plugin/kubernetes: Failed to watch *v1.Service: ${error.message}`);
  process.setTimer(retryMs, 'read-services');
}

/** Takes over changes of objects. */
function handleChanges(process: DnsProcess, { resource, changes }: InformerChanged['body']): void {
  const dns = process.state;
  if (resource === services) {
    applyChanges<Service>(dns.services, changes);
    noteLookalikes(dns, changes);
  } else {
    for (const { type, object, old } of changes)
      dns.endpoints +=
        (type === 'DELETED' ? 0 : endpointsIn(object)) - (type === 'ADDED' ? 0 : endpointsIn(old ?? object));
    applyChanges<EndpointSlice>(dns.slices, changes, { service: byService });
  }
}

function endpointsIn(slice: object): number {
  return (slice as EndpointSlice).endpoints?.length ?? 0;
}

/** Notes that all objects of a resource are known. */
function handleListed({ state }: DnsProcess, resource: string): void {
  state.synced.add(resource);
  if (watched.every((one) => state.synced.has(one))) state.isUnsynced = false;
}

/** Begins the work for a look-up. */
function handleLookup(process: DnsProcess, lookup: Lookup): void {
  const dns = process.state;
  // The client asks for one name after the other, each with all its types at once.
  const queries = lookup.body.types ?? 2;
  dns.open += queries;
  if (process.enforceMemoryLimit()) return;
  reportIgnoredPlugins(process);
  const { cpuMsPerQuery = queryCpuMs } = process.workload.dnsServer ?? {};
  const prepared = prepareReply(dns, rulesOf(process, dns), lookup.body, process.monotonic());
  const note: OpenLookup = { lookup, reply: prepared.reply, queries, forwarded: prepared.forwarded };
  process.compute(prepared.queries * cpuMsPerQuery, note, prepared.waitMs);
  process.updateMemory();
}

/** Reports, at the first look-up, the plugins with which the real server may answer differently. */
function reportIgnoredPlugins({ actor, state }: DnsProcess): void {
  if (state.hasReportedPlugins) return;
  for (const name of state.config.ignored.filter(changesAnswers)) {
    const text = `CoreDNS has answered look-ups without its plugin ${name}, which can change the answers`;
    reportOmission(actor, { name: 'programs', subject: name, text });
    state.hasReportedPlugins = true;
  }
}

function rulesOf(process: DnsProcess, { config, readMs = 0 }: DnsServerState): DnsRules {
  const { expireMs = Number.POSITIVE_INFINITY } = process.workload.dnsServer ?? {};
  return {
    // It hears of the API only each time that it asks.
    isExpired: process.monotonic() > readMs + retryMs + expireMs,
    domain: config.domain ?? '',
    ttl: config.ttl,
    cache: config.cache,
    maxConcurrent: config.maxConcurrent,
    forwardMs: process.workload.dnsServer?.forwardLatencyMs ?? forwardLatencyMs,
    isAlone: config.upstream.length === 0,
    keepsCluster: config.cachesCluster,
    isAutopath: config.isAutopath,
  };
}

/** Answers a look-up when the work for it is done. */
function answerLookup(process: DnsProcess, { lookup, reply, queries, forwarded }: OpenLookup): void {
  process.state.open -= queries;
  process.state.forwarded -= forwarded;
  process.updateMemory();
  process.actor.reply(lookup as NameResolve, reply.type, reply.body);
}

/** Drops all open look-ups when the program hangs: their clients have given up before it goes on. */
function dropLookups(process: DnsProcess): void {
  process.cancelWork(() => true);
  process.state.open = 0;
  process.state.forwarded = 0;
}

/** Takes over a changed Corefile. One with an error changes nothing until the next start. */
function reloadConfig(process: DnsProcess): void {
  const config = readConfig(process);
  if (config === undefined) return;
  process.log('[INFO] Reloading complete');
  process.state.config = config;
  process.state.hasReportedPlugins &&= false;
}
