/** The five machines of the soak, with a NATS server on three of them and a Troupe host on each. */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { findServerProgram } from '../../deploy/join/server-process.ts';
import { SoakMachine } from './machine.ts';
import type { Program } from './program.ts';

/** The command `troupe`. */
export const troupeProgram = fileURLToPath(new URL('../../cli/main.js', import.meta.url));
const clockModule = pathToFileURL(fileURLToPath(new URL('./clock.js', import.meta.url))).href;
/** The names of the machines. */
export const names = { control: ['control-1', 'control-2', 'control-3'], workers: ['workers-1', 'workers-2'] };
const natsPort = 4222;
const routePort = 6222;

/** Returns the URLs of the NATS servers. */
export function natsUrls(hosts: readonly SoakHost[]): string[] {
  return hosts.filter(({ nats }) => nats !== undefined).map(({ machine }) => `nats://${machine.address}:${natsPort}`);
}

/** A machine and what runs on it. */
export interface SoakHost {
  readonly machine: SoakMachine;
  readonly host: Program;
  /** Only on machines of the control plane. */
  readonly nats?: Program;
  /** Where a host of the control plane writes its kubeconfig. */
  readonly kubeconfig: string;
  /** Sets the clock of the host to be off. That of the NATS server stays right. */
  setClock(offsetSeconds: number): void;
}

/** Creates the machines; nothing runs yet. `onEnd` gets the name of a program that has ended by itself. */
export async function createHosts(
  folder: string,
  { nodes, onEnd }: { nodes: number; onEnd: (program: Program, how: string) => void },
): Promise<SoakHost[]> {
  const hosts: SoakHost[] = [];
  const machines: SoakMachine[] = [];
  for (const [i, name] of [...names.control, ...names.workers].entries())
    machines.push(await SoakMachine.create(name, i + 1, folder));
  const servers = machines.slice(0, names.control.length).map(({ address }) => address);
  for (const machine of machines) {
    const isControl = names.control.includes(machine.name);
    const clock = join(machine.folder, 'clock');
    const kubeconfig = join(machine.folder, 'kubeconfig');
    const log = join(machine.folder, 'host.log');
    const setClock = (offsetSeconds: number) => writeFileSync(clock, String(offsetSeconds * 1000));
    setClock(0);
    const role = isControl
      ? ['up', '--control-plane', '3', '--nodes', '0', '--listen', '0.0.0.0', '--kubeconfig', kubeconfig]
      : ['cluster', 'join', '--nodes', String(nodes)];
    const host: Program = machine.program({
      name: 'host',
      command: process.execPath,
      args: [
        '--import',
        clockModule,
        troupeProgram,
        ...role,
        '--allow-open-nats',
        '--name',
        machine.name,
        '--log',
        log,
      ],
      env: {
        NATS_URL: servers.map((address) => `nats://${address}:${natsPort}`).join(','),
        XDG_STATE_HOME: join(machine.disk.path, 'state'),
        SOAK_CLOCK: clock,
      },
      onEnd: (how) => onEnd(host, how),
    });
    hosts.push({
      machine,
      host,
      kubeconfig,
      setClock,
      ...(isControl && { nats: natsServer(machine, servers, onEnd) }),
    });
  }
  return hosts;
}

function natsServer(
  machine: SoakMachine,
  servers: readonly string[],
  onEnd: (program: Program, how: string) => void,
): Program {
  const { path, syncsWrites } = findServerProgram();
  // Troupe does not rebuild the store of an external NATS server. If that cannot sync, its store escapes the power cuts.
  const store = join(syncsWrites ? machine.disk.path : machine.folder, 'jetstream');
  const config = join(machine.folder, 'nats.conf');
  writeFileSync(config, syncsWrites ? 'jetstream: { sync_interval: always }' : 'jetstream: {}');
  const nats: Program = machine.program({
    name: 'nats',
    command: path,
    args: [
      ...['--config', config],
      ...['--server_name', machine.name, '--port', String(natsPort)],
      ...['--jetstream', '--store_dir', store],
      ...['--cluster_name', 'soak', '--cluster', `nats://0.0.0.0:${routePort}`],
      ...['--routes', servers.map((address) => `nats://${address}:${routePort}`).join(',')],
    ],
    onEnd: (how) => onEnd(nats, how),
  });
  return nats;
}
