/**
 * Makes machines out of Linux namespaces. Their root is a user who owns nothing outside, so no daemon can change the
 * host's sysctls, cgroups or files. Their network has no link to the host's.
 */

import { type ChildProcessWithoutNullStreams, execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { text } from 'node:stream/consumers';

/** Where `install.sh` puts the programs. */
export const toolsFolder = join(import.meta.dirname, '../../../node_modules/.cache/real-cluster');

const lifetimeSeconds = 3600;
const otherNamespaces = ['--net', '--mount', '--pid', '--uts', '--ipc', '--cgroup'];
const path = ['bin', 'conda/bin', 'debian/usr/bin'].map((folder) => join(toolsFolder, folder));
const env = { PATH: [...path, '/usr/sbin:/usr/bin:/sbin:/bin'].join(':'), HOME: '/run', KUBECONFIG: '/run/kubeconfig' };

/** Starts a program in namespaces of a process. nsenter fails if that process is in the host's user namespace. */
function enter(pid: number | undefined, namespaces: readonly string[], words: readonly string[]) {
  // In a session of its own, it gets its own share of the CPU.
  return spawn('nsenter', [`--target=${pid}`, '--user', ...namespaces, ...words], { env, detached: true });
}

/** Returns the output of a process. @throws if it fails */
export async function outputOf(child: ChildProcessWithoutNullStreams): Promise<string> {
  const [output, errors, [status]] = await Promise.all([text(child.stdout), text(child.stderr), once(child, 'close')]);
  if (status !== 0) throw new Error(`${child.spawnargs.join(' ')} failed:\n${errors.slice(-2000)}`);
  return output;
}

/** Waits for the first line of a process. @throws if it ends without one */
async function firstLineOf(child: ChildProcessWithoutNullStreams): Promise<string> {
  for await (const line of createInterface(child.stdout)) return line;
  throw new Error(`the real cluster needs root, user namespaces and cgroup v1: ${await text(child.stderr)}`);
}

/** One machine, known by its first process. */
export class NamespaceMachine {
  readonly pid: number;

  constructor(pid: number) {
    this.pid = pid;
  }

  start(...words: string[]): ChildProcessWithoutNullStreams {
    return enter(this.pid, otherNamespaces, words);
  }

  /** Starts a program in its network only, where it sees the host's pids. */
  startInNetwork(...words: string[]): ChildProcessWithoutNullStreams {
    return enter(this.pid, ['--net'], words);
  }

  run(words: readonly string[], input = ''): Promise<string> {
    const child = this.start(...words);
    // A program that does not read its input closes the pipe.
    child.stdin.on('error', () => {}).end(input);
    return outputOf(child);
  }

  async ip(...commands: string[]): Promise<void> {
    for (const command of commands) await outputOf(this.startInNetwork('ip', ...command.split(' ')));
  }

  /** Writes a file, an object as JSON, and returns its path. */
  async write(file: string, content: string | object): Promise<string> {
    await this.run(['tee', file], typeof content === 'string' ? content : JSON.stringify(content));
    return file;
  }
}

/** Gives `use` some machines, and ends them afterwards. @throws if the host is not as it was before */
export async function withMachines<Result>(
  count: number,
  use: (machines: NamespaceMachine[]) => Promise<Result>,
): Promise<Result> {
  const before = hostState();
  const owner = spawn('unshare', ['--user', 'sh', '-c', 'echo; read line']);
  const children = [owner];
  const ended: Promise<unknown>[] = [];
  let result: Result;
  try {
    await firstLineOf(owner);
    for (const map of ['uid_map', 'gid_map']) writeFileSync(`/proc/${owner.pid}/${map}`, '0 2000000 65536');
    const machines: NamespaceMachine[] = [];
    const script = [join(import.meta.dirname, 'machine.sh'), String(lifetimeSeconds), toolsFolder];
    while (machines.length < count) {
      const child = enter(owner.pid, [], ['unshare', ...otherNamespaces, '--fork', '--kill-child', ...script]);
      children.push(child);
      ended.push(once(child, 'exit'));
      machines.push(new NamespaceMachine(Number(await firstLineOf(child))));
    }
    result = await use(machines);
  } finally {
    for (const { stdin } of children) stdin.destroy();
    await Promise.all(ended);
  }
  const after = hostState();
  const changed = [...before, ...after].filter((line) => before.has(line) !== after.has(line));
  if (changed.length > 0) throw new Error(`the host changed while the cluster ran:\n${changed.join('\n')}`);
  return result;
}

/** What a kubelet, containerd or kube-proxy sets where it may. */
const sysctls = [
  'kernel/hostname',
  'kernel/panic',
  'kernel/panic_on_oops',
  'kernel/keys/root_maxkeys',
  'kernel/keys/root_maxbytes',
  'vm/overcommit_memory',
  'vm/panic_on_oom',
  'net/ipv4/ip_forward',
  'net/ipv4/conf/all/route_localnet',
  'net/bridge/bridge-nf-call-iptables',
  'net/netfilter/nf_conntrack_max',
  'net/netfilter/nf_conntrack_buckets',
  'net/netfilter/nf_conntrack_tcp_timeout_established',
];

/** Returns the host's sysctls, cgroups, links, packet filter and mounts, as lines. */
function hostState(): Set<string> {
  const run = (program: string, ...words: string[]) => execFileSync(program, words, { env, encoding: 'utf8' });
  const parts = [
    ...sysctls.map((name) => `${name} = ${readFileSync(`/proc/sys/${name}`, 'utf8')}`),
    run('find', '/sys/fs/cgroup', '-maxdepth', '2', '-type', 'd'),
    run('ip', '-brief', 'link'),
    ...['filter', 'nat', 'mangle'].map((table) => run('iptables', '--table', table, '--list-rules')),
    readFileSync('/proc/self/mounts', 'utf8'),
  ];
  return new Set(parts.flatMap((part) => part.split('\n')));
}
