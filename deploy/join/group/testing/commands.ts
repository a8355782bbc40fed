/** What scripts and seeded runs do to the machines. A line is a command and its arguments, such as `kill a b`. */

import { linkOf, type VirtualMachine, type VirtualServers } from './virtual-servers.ts';

type Command = (servers: VirtualServers, words: readonly string[]) => unknown;

const onEach =
  (act: (machine: VirtualMachine, servers: VirtualServers) => unknown): Command =>
  (servers, names) =>
    names.map((name) => act(servers.machine(name), servers));
const setting = (changes: Partial<VirtualMachine>) => onEach((machine) => Object.assign(machine, changes));
const linkIn = (names: readonly string[]) => linkOf(...names.map((name) => ({ name })));

const commands: Readonly<Record<string, Command>> = {
  pass: ({ time }, [seconds = '']) => time.pass(Number.parseFloat(seconds) * 1000),
  start: onEach((machine, servers) => servers.start(machine)),
  stop: onEach((machine, servers) => servers.end(machine, true)),
  kill: onEach((machine, servers) => servers.end(machine, false)),
  cut: ({ cuts }, names) => cuts.add(linkIn(names)),
  mend: ({ cuts }, names) => cuts.delete(linkIn(names)),
  'use-nats-2.9': (servers) => Object.assign(servers, { syncsWrites: false }),
  damage: setting({ store: 'damaged' }),
  'fill-disk': setting({ isDiskFull: true }),
  'free-disk': setting({ isDiskFull: false }),
  'fail-write': setting({ problem: 'write error' }),
  /** Lets a call of a machine's site throw, or work again. */
  break: (servers, [name = '', call = '']) => servers.machine(name).failing.add(call),
  repair: onEach(({ failing }) => failing.clear()),
  /** The first machine admits the servers of these hosts, which get its admissions. */
  enrol: (servers, names) =>
    servers.setServers(
      ['a', ...names],
      ['a', ...names].map((name) => servers.machine(name)),
    ),
  /** The other two revoke a machine. */
  revoke: (servers, [name]) => {
    const others = servers.machines.filter((one) => one.name !== name);
    servers.setServers(
      others.map((one) => one.name),
      others,
    );
  },
  /** At the address of a machine there is now a `successor`, a `copy`, a `stranger` or `nothing`. */
  show: (servers, [name = '', kind]) => {
    const impostor = kind === 'nothing' ? undefined : { kind, foundedAt: servers.time.wall() };
    Object.assign(servers.machine(name), { impostor });
  },
  keep: onEach(({ life }) => life?.keepCluster()),
};

/** Carries out a line. */
export async function runCommand(servers: VirtualServers, line: string): Promise<void> {
  const [name = '', ...words] = line.split(' ');
  const command = commands[name];
  if (command === undefined) throw new Error(`there is no command ${name}`);
  await command(servers, words);
}
