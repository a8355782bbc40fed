/** Checks the values of a service's options. Files are not read: they may belong to another machine. */

import { isAbsolute } from 'node:path';
import { parseRoles } from '../../../deploy/hosts/role-claims.ts';
import { isBuiltIn, parseOverride } from '../../../story/override.ts';
import { parseHostCount } from '../../hosts/host-options.ts';
import { parseNodeGroup } from '../../hosts/node-group.ts';
import { parseClusterOptions, parseConfigAndName } from '../../live/cluster-options.ts';
import { explainErrors } from '../../live/expected-errors.ts';
import { UsageError } from '../../shared/arguments.ts';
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
  parseHostCount(args.hosts);
  const addons = repeatedValues([...rawArgs], 'addon');
  const relative = addons.find((path) => !isAbsolute(path) && !/^linux:([^=]+=)?(docker$|\/)/.test(path));
  if (relative !== undefined)
    throw new UsageError(
      `the service would not find --addon ${relative}`,
      'give an absolute path outside /home, such as /etc/troupe/NAME.ts',
    );
  // Only their modules know the flags and the roles of add-ons.
  const mayHaveAddons = addons.length > 0 || parseConfigAndName(args).config !== undefined;
  if (!mayHaveAddons) explainErrors(() => parseRoles(role ?? ''));
  if (command === 'up') {
    const set = repeatedValues([...rawArgs], 'set').filter((one) => !mayHaveAddons || isBuiltIn(parseOverride(one)));
    const { clusterName } = parseConfigAndName(args);
    parseClusterOptions(
      { clusterName, nodes, zones, controlPlane, apiServers: args['api-servers'], etcd, cpu, memory, pods, set },
      undefined,
    );
    return;
  }
  if (nodes !== undefined) parseNodeGroup(args);
}
