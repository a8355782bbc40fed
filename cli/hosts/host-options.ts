/** The options that `troupe up` and `troupe cluster join` share. */

import { kubeconfigKind } from '../../gateway/live/kubeconfig.ts';
import { badValue, parseWholeNumber } from '../shared/arguments.ts';
import { flag, input, option, outputFile } from '../shared/cli-command.ts';

/** The kind and size of the nodes. */
export const nodeArgs = {
  'hollow-nodes': option('N', 'Adds N hollow nodes, whose pods are only statuses'),
  cpu: option('QUANTITY', 'CPUs per node (default: 4)'),
  memory: option('QUANTITY', 'Memory per node (default: 8Gi)'),
  gpus: option('GPUS', 'GPUs per node, such as 8xh100'),
  pods: option('N', 'The maximum number of pods per node (default: 110)'),
};

/** Where the data is kept. */
export const storageArgs = {
  'data-dir': option('DIR', 'Keeps the data of etcd and of volumes in this folder'),
  'accept-data-loss': flag('Starts even if data of etcd or files of volumes are missing'),
};

/** How clients reach the API server. */
export const accessArgs = {
  listen: option('ADDRESS', 'The address that the API server listens on (default: loopback)'),
  advertise: option('HOST', 'The host in the kubeconfig and in join lines (default: the listen address)'),
  kubeconfig: outputFile(option('FILE', 'The kubeconfig to write (default: a separate file)'), kubeconfigKind),
};

/** The option `--hosts`. */
export const hostsArg = option(
  'N',
  'Runs N hosts on this machine, which share the nodes and use a core each (default: 1, or as at the last start)',
);
const hostsMax = 256;

/** Parses `--hosts`. @throws UsageError */
export function parseHostCount(text: string | undefined): number | undefined {
  const count = parseWholeNumber('hosts', text, 1);
  if (count === undefined || count <= hostsMax) return count;
  throw badValue('hosts', `at most ${hostsMax}`, String(text), 'give the number of cores of this machine');
}

/** The option `--addon`. */
export const addonArg = input(option('FILE', 'A module with your own actors and other add-ons; may be repeated'));

/** The option `--allow-open-nats`. */
export const openNatsArg = flag('Accepts a NATS server that listens beyond loopback and asks for no credentials');

/** The option `--no-wait`. */
export const noWaitArg = flag('Does not wait for the nodes to become Ready');

/** The option `--quiet`. */
export const quietArg = flag('Prints only warnings and errors');
