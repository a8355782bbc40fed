/** The name of a host without `--name` whose machine has been renamed, as by DHCP: its data folder has the earlier name. */

import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { defaultHostFolder, hasJoined, readHostName } from '../../deploy/hosts/host-folder.ts';
import { isBeingRestored } from '../../deploy/live/folder-swap.ts';
import { InputError } from '../../protocol/text/input-error.ts';
import { shellQuote } from '../../protocol/text/shell-quote.ts';
import { findRuns } from '../live/find-runs.ts';

/** A host that is about to start under its default name. */
interface UnnamedHost {
  readonly cluster: string;
  readonly host: string;
  readonly dataDir?: string | undefined;
}

/** Returns the name under which this machine has served the cluster, or else the default. @throws InputError for several */
export function servingHostName({ cluster, host, dataDir }: UnnamedHost): string {
  if (dataDir !== undefined) return readHostName(dataDir) ?? host;
  const [only = host, ...more] = earlierNames(cluster, host, true);
  if (more.length === 0) return only;
  const what = `this machine has served it as ${[only, ...more].join(' and ')}, and is now named ${host}`;
  const fix = `continue one with --name ${shellQuote(only)}, or create an empty cluster with --name ${shellQuote(host)}`;
  throw new InputError([{ file: `cluster ${cluster}`, what, fix }]);
}

/**
 * Returns a warning for a new host on the user's NATS, if this machine has the data of another. That may belong to other
 * servers, or to another machine with the same home folder, so only the user can choose it.
 */
export function describeEarlierHosts({ cluster, host, dataDir }: UnnamedHost): string | undefined {
  const names = dataDir === undefined ? earlierNames(cluster, host, false) : [];
  if (names.length === 0) return undefined;
  const options = names.map((name) => `--name ${shellQuote(name)}`).join(' or ');
  return `starting as host ${host}, but this machine has the data of ${names.join(' and ')}: if it was renamed, add ${options}`;
}

/** Returns the stopped hosts of a cluster that have a default folder; none if `host` has one itself. */
function earlierNames(cluster: string, host: string, servesNats: boolean): string[] {
  const root = defaultHostFolder(cluster, '');
  // A restore of 0.8 has kept the folder that it replaced beside the new one.
  const hasCluster = (path: string) => hasJoined(path) || isBeingRestored(path);
  const isOfHost = (name: string) => hasCluster(join(root, name)) && !/\.before-\d+$/.test(name);
  const names = (existsSync(root) ? readdirSync(root) : []).filter(isOfHost);
  if (names.includes(host)) return [];
  const isEarlier = (path: string) =>
    (existsSync(join(path, 'nats')) === servesNats || isBeingRestored(path)) &&
    findRuns({ 'data-dir': path }).length === 0;
  return names.filter((name) => isEarlier(join(root, name))).sort();
}
