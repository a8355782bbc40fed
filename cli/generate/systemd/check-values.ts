/** Checks the values of a service's options. Files are not read: they may belong to another machine. */

import { parseRoles } from '../../../deploy/hosts/role-claims.ts';
import { parseNodeGroup } from '../../hosts/node-group.ts';
import { parseClusterOptions, parseConfigAndName } from '../../live/cluster-options.ts';
import { explainError } from '../../live/expected-errors.ts';
import { parsePort } from '../../shared/ports.ts';
import { repeatedValues } from '../../shared/repeated-options.ts';

/** Checks the values for `troupe up` or `troupe cluster join`. @throws UsageError, InputError as the command itself */
export function checkValues(
  command: 'up' | 'host',
  args: Readonly<Record<string, string | undefined>>,
  rawArgs: readonly string[],
): void {
  const { nodes, zones, 'control-plane': controlPlane, etcd, cpu, memory, pods, port, role } = args;
  if (port !== undefined) parsePort(port);
  if (command === 'up') {
    const set = repeatedValues([...rawArgs], 'set');
    const { clusterName } = parseConfigAndName(args);
    parseClusterOptions(
      { clusterName, nodes, zones, controlPlane, etcd, cpu, memory, pods, set, images: [], missingImages: [] },
      undefined,
    );
    return;
  }
  if (nodes !== undefined) parseNodeGroup(args);
  try {
    parseRoles(role ?? '');
  } catch (error) {
    throw explainError(error);
  }
}
