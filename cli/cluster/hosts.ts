/** `troupe cluster hosts`: lists the hosts of a cluster with their roles and health, and cleans up after lost hosts. */

import { clockOffsetMaxMs, describeOffset } from '../../deploy/hosts/clock-offset.ts';
import {
  deleteCluster,
  forgetEtcdMember,
  liveHosts,
  readCluster,
  releaseHostOf,
} from '../../deploy/hosts/cluster-admin.ts';
import {
  type ClusterDocument,
  describeNodes,
  describeRoles,
  ownActorsOf,
  specOf,
} from '../../deploy/hosts/cluster-document.ts';
import { type HostReport, queryHosts, relativeClocks } from '../../deploy/hosts/query-hosts.ts';
import { describeSlowdown } from '../../deploy/hosts/speed-meter.ts';
import {
  type ClusterNeed,
  describeStorage,
  describeSurvival,
  neededFor,
  needsOf,
} from '../../deploy/hosts/survival.ts';
import { upgradeProgress } from '../../deploy/hosts/version-skew.ts';
import { describeKeepers, heldFilesOf } from '../../deploy/hosts/volume-owners.ts';
import { readBucketReplicas } from '../../deploy/nats/bucket-replicas.ts';
import { HostsError } from '../../deploy/nats/hosts-error.ts';
import { natsStore } from '../../deploy/nats/nats-store.ts';
import type { NatsClient } from '../../engine/nats/nats-client.ts';
import { humanDuration } from '../../protocol/kubernetes/tables/age.ts';
import { describeModule } from '../../runtimes/modules/addon-module.ts';
import { findRuns, runArgs } from '../live/find-runs.ts';
import { isOnNats, natsClusterArgs } from '../nats/options.ts';
import { withCluster } from '../nats/visit.ts';
import { parseWholeNumber, UsageError } from '../shared/arguments.ts';
import { defineCommand, flag, jsonLines, option, under } from '../shared/cli-command.ts';
import { formatColumns } from '../shared/columns.ts';
import { printJson, printLine, printNote, printWarning } from '../shared/terminal.ts';
import { askOwnServers, checkOwnServers, keepCluster } from './own-server.ts';

/** The command. */
export const command = defineCommand({
  description:
    'Lists the hosts of a cluster on NATS, what each runs, its health, and which loss the cluster would not survive. Exit code: 0 all are healthy or have left, 1 a host does not answer, or an error, 2 bad usage.',
  examples: `EXAMPLES

  troupe cluster hosts --nats nats://10.0.0.1:4222  all hosts
  troupe cluster hosts --release b                  frees the nodes and roles of host b
  troupe cluster hosts --cluster c --remove         deletes the cluster from NATS

STATUS

  joined   holds its lease and answers
  silent   holds its lease but does not answer: check its machine
  gone     its lease has expired; when restarted, it gets its nodes and roles back
  left     was stopped on request; when restarted, it gets its nodes and roles back

NATS is the state of the server that a host runs with --serve-nats (docs/reference/nats.md).
`,
  args: {
    ...under('repair', {
      release: option('HOST', 'Releases the nodes and roles of a host that is gone for good'),
      'forget-etcd': option(
        'N',
        'Lets an etcd member that lost its data start empty, and catch up from a majority of the others. Without a majority, use troupe up --restore',
      ),
      'keep-cluster': flag('Lets this machine go on with its cluster, although a peer has restored that'),
      remove: flag('Removes the cluster named by --cluster, once no host runs it'),
    }),
    ...natsClusterArgs,
    'data-dir': runArgs['data-dir'],
    ...under('output', { json: jsonLines }),
  },
  async run({ args }) {
    const member = parseWholeNumber('forget-etcd', args['forget-etcd'], 0);
    if (args.remove === true && args.cluster === undefined) {
      throw new UsageError('--remove needs --cluster', 'add --cluster NAME');
    }
    if (args['keep-cluster'] === true) return await keepCluster(args);
    const ownServers = isOnNats(args) ? [] : await askOwnServers(findRuns(args));
    checkOwnServers(ownServers, args.json === true);
    return await withCluster(args, 'troupe cluster hosts', async (link, cluster) => {
      if (args.remove === true) return await removeCluster(link, cluster);
      if (args.release !== undefined) return await releaseHost(link, cluster, args.release);
      if (member !== undefined) return await forgetMember(link, cluster, member);
      return await listHosts(link, cluster, args.json === true).catch((error) => {
        if (ownServers.length === 0 || !(error instanceof HostsError) || error.code !== 'no-cluster') throw error;
        throw new HostsError(
          'nats',
          `cluster ${cluster}`,
          'is still being written to NATS by its hosts',
          'try again in a minute',
        );
      });
    });
  },
});

async function removeCluster({ nats }: NatsClient, cluster: string): Promise<number> {
  await deleteCluster(natsStore(nats), cluster);
  printLine(`cluster ${cluster} is removed`);
  return 0;
}

async function releaseHost({ nats }: NatsClient, cluster: string, host: string): Promise<number> {
  const { roles, nodes } = await releaseHostOf(natsStore(nats), cluster, host);
  const freed = [describeRoles(roles), describeNodes(nodes)].filter((part) => part !== '').join(', ');
  printLine(`host ${host} is released${freed === '' ? '' : `: other hosts can claim ${freed}`}`);
  return 0;
}

async function forgetMember({ nats }: NatsClient, cluster: string, member: number): Promise<number> {
  await forgetEtcdMember(natsStore(nats), cluster, member);
  printLine(`etcd ${member} will start empty`);
  return 0;
}

async function listHosts({ nats }: NatsClient, cluster: string, asJson: boolean): Promise<number> {
  const document = await readCluster(nats, cluster);
  const living = await liveHosts(nats, document);
  const reports = await queryHosts(nats, document, living);
  const clocks = relativeClocks(reports);
  const needs = needsOf(reports, document.frame.controlPlane.etcd, await readBucketReplicas(nats, cluster));
  if (asJson)
    for (const host of reports) printJson(JSON.stringify(hostJson(cluster, host, clocks.get(host.name), needs)));
  else if (reports.length === 0) printLine(`cluster ${cluster} has no host`);
  else {
    const head = 'NAME STATUS ROLES NODES ACTORS VERSION CPU MEM CLOCK RTT SINCE'.split(' ');
    const rows = reports.map((host) => hostRow(document, host, clocks.get(host.name)));
    const states = reports.map(({ health }) => health?.ownServer?.state ?? '-');
    if (states.some((state) => state !== '-')) {
      head.push('NATS');
      for (const [i, row] of rows.entries()) row.push(states[i] ?? '-');
    }
    for (const line of formatColumns([head, ...rows])) printLine(line);
    for (const module of specOf(document).addons ?? []) printLine(`add-on ${describeModule(module)}`);
    printNote(describeSurvival(needs));
  }
  for (const warning of reports.flatMap(describeStorage)) printWarning(warning);
  const held = heldFilesOf(document);
  if (held.length > 0) {
    const keepers = describeKeepers(held.map(({ savedAs }) => savedAs));
    printWarning(`host ${held[0]?.holder} holds the restored volumes of ${keepers} until their hosts have joined`);
  }
  for (const warning of new Set(reports.flatMap(describeCutLinks))) printWarning(warning);
  for (const warning of new Set(reports.flatMap(({ health }) => health?.ownServer?.warnings ?? [])))
    printWarning(warning);
  for (const [name, clock] of clocks) {
    if (Math.abs(clock.offsetMs) - clock.uncertaintyMs <= clockOffsetMaxMs) continue;
    printWarning(`the clock of host ${name} is off by ${describeOffset(clock)}: synchronize it with NTP`);
  }
  const slowdown = reports.find(({ health }) => health?.slowdown)?.health?.slowdown;
  if (slowdown !== undefined) printWarning(describeSlowdown(slowdown));
  const upgrade = upgradeProgress(document, living);
  if (upgrade !== undefined) {
    const { versions, next } = upgrade;
    printWarning(`the hosts run Troupe ${versions.join(' and ')}: restart host ${next} with ${versions.at(-1)} next`);
  }
  return reports.every(({ status }) => status === 'joined' || status === 'left') ? 0 : 1;
}

function describeCutLinks({ name, health }: HostReport): string[] {
  const cutFrom = health?.ownServer?.cutFrom;
  if (cutFrom !== undefined)
    return [`the link between ${cutFrom} and ${name} is cut: ${name} has stopped its NATS server until it is back`];
  return (health?.unreachableServers ?? []).map(
    (server) =>
      `check the link between the NATS servers ${[health?.nats.server, server].sort().join(' and ')}: their hosts do not reach each other`,
  );
}

type Clock = ReturnType<typeof relativeClocks> extends Map<string, infer Offset> ? Offset | undefined : never;

function hostJson(
  cluster: string,
  { name, status, entry, health }: HostReport,
  clock: Clock,
  needs: readonly ClusterNeed[],
): object {
  const { roles, nodes, joinedAt, leftAt, starts, machine, pid } = entry;
  const version = entry.code?.version ?? health?.version;
  const summary = { cluster, name, status, version, roles, nodes, joinedAt, leftAt, starts, machine, pid };
  return { ...summary, neededFor: neededFor(needs, `host ${name}`), clock, health };
}

function hostRow(document: ClusterDocument, { name, status, entry, health }: HostReport, clock: Clock): string[] {
  const { roles, nodes, joinedAt, leftAt } = entry;
  return [
    name,
    status,
    [describeRoles(roles, document.frame), ...ownActorsOf(entry)].filter((one) => one !== '').join(', ') || '-',
    describeNodes(nodes) || '-',
    health === undefined ? '-' : String(health.actors),
    entry.code?.version ?? health?.version ?? '-',
    health === undefined ? '-' : health.cpuCores.toFixed(2),
    health === undefined ? '-' : `${Math.round(health.rssBytes / 1024 / 1024)}Mi`,
    clock === undefined ? '-' : describeOffset(clock),
    health === undefined ? '-' : `${health.nats.roundTripMs}ms`,
    humanDuration(Math.max(0, Date.now() - (leftAt ?? joinedAt))),
  ];
}
