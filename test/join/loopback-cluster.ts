/** Hosts on the machines of `loopback-machines.ts`, each with its data in `NAME/data`, and a client for them. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { CoreV1Api, KubeConfig } from '@kubernetes/client-node';
import { reservePort } from '../../engine/nats/testing/reserved-port.ts';
import { eventually } from '../hosts/eventually.ts';
import { loopbackMachines } from './loopback-machines.ts';

const namespace = 'default';

/** Returns what runs hosts in the tests of a suite. */
export function loopbackCluster() {
  const { root, start, run } = loopbackMachines();
  const hosts = new Map<string, ReturnType<typeof start> & { line: string }>();
  const host = (name: string) => hosts.get(name) as ReturnType<typeof start> & { line: string };

  function startHost(name: string, line: string) {
    hosts.set(name, { ...start(name, `${line} --name ${name} --data-dir ${name}/data`), line });
    return host(name);
  }

  /** Returns the processes of a control machine: its NATS server, and its host. */
  function pidsOf(name: string): number[] {
    const server = JSON.parse(readFileSync(join(root, name, 'data', 'nats', 'process.json'), 'utf8'));
    return [server.pid, host(name).child.pid as number];
  }

  /** Kills control machines at the same moment. */
  async function kill(...some: string[]): Promise<void> {
    const pids = some.flatMap(pidsOf);
    for (const signal of ['SIGSTOP', 'SIGKILL']) for (const pid of pids) process.kill(pid, signal);
    await Promise.all(some.map((name) => host(name).ended));
  }

  function apiOf(name: string): CoreV1Api {
    const config = new KubeConfig();
    config.loadFromFile(join(root, name, 'data', 'kubeconfig'));
    return config.makeApiClient(CoreV1Api);
  }

  /** Creates an object through the API server of a machine, and returns its name. */
  async function write(name: string): Promise<string> {
    const create = () =>
      apiOf(name).createNamespacedConfigMap({ namespace, body: { metadata: { generateName: 'x-' } } });
    return (await eventually('a write', () => create().catch(() => undefined))).metadata?.name ?? '';
  }

  /** Returns the names of all objects that `write` has created. */
  async function names(name: string): Promise<string[]> {
    const list = () => apiOf(name).listNamespacedConfigMap({ namespace });
    const { items } = await eventually('a list', () => list().catch(() => undefined));
    return items.map(({ metadata }) => metadata?.name ?? '').filter((one) => one.startsWith('x-'));
  }

  const untilListed = (machine: string, pattern: RegExp) =>
    eventually(`${pattern}`, async () => pattern.test((await start(machine, 'cluster hosts').ended).text) || undefined);

  /** Starts three control machines, and waits until any one of them may fail. */
  async function formCluster(first: string, ...others: string[]): Promise<void> {
    const up = `up --serve-nats 127.0.0.1:${await reservePort()} --control-plane 3 --nodes 0 --port 0`;
    const [line = ''] = /troupe cluster join .*control-plane/.exec(await startHost(first, up).until(/Ctrl-C/)) ?? [];
    await Promise.all(others.map((name) => startHost(name, line).until(/Ctrl-C/)));
    await untilListed(first, /survives the loss of any one host/);
  }

  return { root, start, run, host, startHost, apiOf, pidsOf, kill, write, names, untilListed, formCluster };
}
