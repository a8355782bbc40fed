/** The files of `/proc` and `/sys/fs/cgroup` (cgroup v2) that probes and scripts read. Each is made when it is read. */

import { mountInfo } from '../../../../kernel/files/mounts.ts';
import { containerUser } from '../../../../kernel/files/users.ts';
import { capabilityNames, maskOfCapabilities } from '../../../../kernel/processes/credentials.ts';
import { ownField } from '../../../../protocol/copy-object.ts';
import { digestOf } from '../../../../protocol/image-reference.ts';
import { cpuMaxText, memoryMaxText } from '../../../../protocol/kubernetes/cpu-shares.ts';
import { sysctlPath } from '../../../../protocol/kubernetes/sysctl-name.ts';
import type { NodeSize } from '../../../../protocol/messages/container.ts';
import { commandOf } from '../../../programs/process-plan.ts';
import { processorGroupOf } from '../processor-group.ts';
import type { Kernel } from './kernel.ts';
import { countersFor } from './kernel-counters.ts';
import { memoryBytes } from './memory.ts';

/** What a file is made from. */
interface Source extends NodeSize {
  readonly kernel: Kernel;
  readonly input: Kernel['self']['state']['input'];
  counters(): ReturnType<typeof countersFor>;
}

/** A file's text without its last line end, or its lines. */
type KernelFile = string | ((source: Source) => string | number | readonly string[]);

export const kernelRelease = '6.1.0';

const inPages = (bytes: number) => Math.floor(bytes / 4096) * 4096;
const inKilobytes = (bytes: number, width: number) => `${`${Math.round(bytes / 1024)}`.padStart(width)} kB`;
const coreList = ({ cores }: Source) => (cores > 1 ? `0-${cores - 1}` : '0');

const cgroupFiles: Readonly<Record<string, KernelFile>> = {
  'cgroup.controllers': 'cpuset cpu io memory hugetlb pids',
  'cpu.max': ({ input }) => cpuMaxText(input.config.resources.cpuLimitMilli),
  'cpu.weight': ({ input }) => processorGroupOf(input.config.resources).weight,
  'cpu.stat': ({ counters }) => {
    const { usedMs, periods, throttledPeriods, throttledMs } = counters().cpu;
    const used = Math.round(usedMs * 1000);
    const throttling = `nr_periods ${periods}\nnr_throttled ${throttledPeriods}\nthrottled_usec ${Math.round(throttledMs * 1000)}`;
    return `usage_usec ${used}\nuser_usec ${used}\nsystem_usec 0\n${throttling}\nnr_bursts 0\nburst_usec 0`;
  },
  'cpuset.cpus.effective': coreList,
  'memory.current': ({ kernel }) => inPages(memoryBytes(kernel)),
  // The first process that runs out of memory takes the container with it, so a reader has seen no such event.
  'memory.events': 'low 0\nhigh 0\nmax 0\noom 0\noom_kill 0\noom_group_kill 0',
  'memory.high': 'max',
  'memory.low': '0',
  'memory.max': ({ input }) => memoryMaxText(input.config.resources.memoryLimitBytes),
  'memory.min': '0',
  'memory.oom.group': '1',
  'memory.stat': ({ kernel }) => `anon ${inPages(memoryBytes(kernel))}\nfile 0\ninactive_file 0\nactive_file 0`,
  'memory.swap.current': '0',
  'memory.swap.max': '0',
  'pids.current': ({ counters }) => counters().processes,
  'pids.max': 'max',
};

/** Returns the command line of the first process. Without a command, the image's name stands for its program. */
function argvOf({ input: { config } }: Source): readonly string[] {
  const [program = ''] = baseName(config.image).split(/[:@]/, 1);
  return commandOf(config) ?? [program, ...(config.args ?? [])];
}

/** The kernel keeps 15 characters of a name (TASK_COMM_LEN). */
function commandName(source: Source): string {
  return baseName(argvOf(source)[0] ?? '').slice(0, 15);
}

function baseName(path: string): string {
  return path.slice(path.lastIndexOf('/') + 1);
}

/** A pod with a user namespace has 65,536 ids of its node. Here the range follows from the address of its sandbox. */
function describeIdMap({ input }: Source): string {
  const block = 1 + (Number.parseInt(digestOf(input.pause).slice(-4), 16) % 65_534);
  const range = input.config.hasOwnUsers ? [0, block * 65_536, 65_536] : [0, 0, 2 ** 32 - 1];
  return range.map((id) => `${id}`.padStart(10)).join(' ');
}

/** The files of the first process (man 5 proc_pid). */
const processFiles: Readonly<Record<string, KernelFile>> = {
  cgroup: '0::/',
  cmdline: (source) => `${argvOf(source).join('\0')}\0`,
  comm: commandName,
  environ: ({ input }) =>
    Object.entries({ HOSTNAME: input.hostname, ...input.config.env })
      .map(([name, value]) => `${name}=${value}\0`)
      .join(''),
  gid_map: describeIdMap,
  mountinfo: ({ input }) => mountInfo(input.config),
  oom_score_adj: ({ input }) => input.config.oomScoreAdj ?? 0,
  status: describeStatus,
  uid_map: describeIdMap,
};

function describeStatus(source: Source): string[] {
  const { config, workload } = source.input;
  const { uid, gid, groups, capabilities, canEscalate } = containerUser(config, workload);
  const { isPrivileged, seccomp = 'Unconfined' } = config.security ?? {};
  const mask = maskOfCapabilities(isPrivileged && uid === 0 ? capabilityNames : capabilities);
  const isFiltered = seccomp !== 'Unconfined' && !isPrivileged;
  return Object.entries({
    Name: commandName(source),
    State: 'S (sleeping)',
    Tgid: 1,
    Pid: 1,
    PPid: 0,
    Uid: Array(4).fill(uid).join('\t'),
    Gid: Array(4).fill(gid).join('\t'),
    Groups: `${groups.toSorted((a, b) => a - b).join(' ')} `,
    VmRSS: inKilobytes(memoryBytes(source.kernel), 8),
    CapEff: mask.toString(16).padStart(16, '0'),
    NoNewPrivs: canEscalate ? 0 : 1,
    Seccomp: isFiltered ? 2 : 0,
    Seccomp_filters: isFiltered ? 1 : 0,
    Cpus_allowed_list: coreList(source),
  }).map(([name, value]) => `${name}:\t${value}`);
}

const nodeFiles: Readonly<Record<string, KernelFile>> = {
  cpuinfo: ({ cores }) =>
    Array.from(
      { length: cores },
      (_, i) => `processor\t: ${i}\nmodel name\t: Simulated CPU\ncore id\t\t: ${i}\ncpu cores\t: ${cores}\n`,
    ),
  filesystems: 'nodev\tsysfs\nnodev\ttmpfs\nnodev\tproc\nnodev\tcgroup2\n\text4\nnodev\toverlay',
  loadavg: ({ counters }) => {
    const { loads, nodeProcesses } = counters();
    return `${[0, 1, 2].map((i) => (loads[i] ?? 0).toFixed(2)).join(' ')} 1/${nodeProcesses} 1`;
  },
  meminfo: (source) => {
    const free = Math.max(0, source.memoryBytes - source.counters().nodeMemoryBytes);
    const sizes = {
      MemTotal: source.memoryBytes,
      MemFree: free,
      MemAvailable: free,
      Buffers: 0,
      Cached: 0,
      SwapTotal: 0,
      SwapFree: 0,
    };
    return Object.entries(sizes).map(([name, bytes]) => `${name}:${inKilobytes(bytes, 23 - name.length)}`);
  },
  stat: ({ kernel: { self }, cores }) => {
    // In ticks of 10 ms. All cores are equally busy.
    const busy = Math.floor((self.state.counters?.nodeCpu.usedMs ?? 0) / cores / 10);
    const idle = Math.max(0, Math.floor(self.monotonic() / 10) - busy);
    const times = (count: number) => `${count * busy} 0 0 ${count * idle} 0 0 0 0 0 0`;
    const ofCores = Array.from({ length: cores }, (_, i) => `cpu${i} ${times(1)}`);
    return [`cpu  ${times(cores)}`, ...ofCores, `btime ${Math.round((self.now() - self.monotonic()) / 1000)}`];
  },
  uptime: ({ kernel: { self }, cores }) => {
    const idleMs = self.monotonic() * cores - (self.state.counters?.nodeCpu.usedMs ?? 0);
    return `${(self.monotonic() / 1000).toFixed(2)} ${(idleMs / 1000).toFixed(2)}`;
  },
  version: `Linux version ${kernelRelease} #1 SMP`,
};

/** What servers ask `/sys` about their machine. */
const machineFiles: Readonly<Record<string, KernelFile>> = {
  'devices/system/clocksource/clocksource0/current_clocksource': 'tsc',
  'devices/system/cpu/online': coreList,
  'devices/system/cpu/possible': coreList,
  'devices/system/cpu/present': coreList,
  'kernel/mm/transparent_hugepage/enabled': 'always madvise [never]',
  'kernel/mm/transparent_hugepage/hpage_pmd_size': '2097152',
};

/** The defaults of Linux, and the two that containerd changes in a pod's own network. */
const sysctls: Readonly<Record<string, KernelFile>> = {
  'kernel.cap_last_cap': `${capabilityNames.length - 1}`,
  'kernel.hostname': ({ input }) => input.hostname,
  'kernel.msgmax': '8192',
  'kernel.ngroups_max': '65536',
  'kernel.osrelease': kernelRelease,
  'kernel.ostype': 'Linux',
  'kernel.pid_max': '4194304',
  'kernel.shm_rmid_forced': '0',
  'net.core.somaxconn': '4096',
  'net.ipv4.ip_local_port_range': '32768\t60999',
  'net.ipv4.ip_local_reserved_ports': '',
  'net.ipv4.ip_unprivileged_port_start': ({ input }) => (input.names?.isOfHost ? 1024 : 0),
  'net.ipv4.ping_group_range': ({ input }) => (input.names?.isOfHost ? '1\t0' : '0\t2147483647'),
  'net.ipv4.tcp_fin_timeout': '60',
  'net.ipv4.tcp_keepalive_intvl': '75',
  'net.ipv4.tcp_keepalive_probes': '9',
  'net.ipv4.tcp_keepalive_time': '7200',
  'net.ipv4.tcp_retries2': '15',
  'net.ipv4.tcp_rmem': '4096\t131072\t6291456',
  'net.ipv4.tcp_syn_retries': '6',
  'net.ipv4.tcp_syncookies': '1',
  'net.ipv4.tcp_wmem': '4096\t16384\t4194304',
  // The kubelet sets this one.
  'vm.overcommit_memory': '1',
};

function placeFiles(files: Readonly<Record<string, KernelFile>>, pathOf: (name: string) => string) {
  return Object.entries(files).map(([name, file]) => [pathOf(name), file] as const);
}

const kernelFiles: ReadonlyMap<string, KernelFile> = new Map([
  ...placeFiles(cgroupFiles, (name) => `/sys/fs/cgroup/${name}`),
  ...placeFiles(processFiles, (name) => `/proc/1/${name}`),
  ...placeFiles(processFiles, (name) => `/proc/self/${name}`),
  ...placeFiles(nodeFiles, (name) => `/proc/${name}`),
  ...placeFiles(machineFiles, (name) => `/sys/${name}`),
  ...placeFiles(sysctls, sysctlPath),
]);

/** The machine of a container whose runtime does not say. */
export const usualMachine: NodeSize = { cores: 4, memoryBytes: 8 * 2 ** 30 };

/** Returns a file of `/proc` or `/sys`, if it is simulated. */
export function readProcFile(kernel: Kernel, path: string): string | undefined {
  const { self } = kernel;
  const { input } = self.state;
  const file =
    ownField(input.config.sysctls, path)?.trim().replace(/ +/g, '\t') ??
    ownField(self.state.nodeCgroups, path) ??
    kernelFiles.get(path);
  if (typeof file !== 'function') return file === undefined ? undefined : `${file}\n`;
  const { cores, memoryBytes } = input.machine ?? usualMachine;
  const made = file({ kernel, input, cores: Math.ceil(cores), memoryBytes, counters: () => countersFor(self, path) });
  const text = typeof made === 'object' ? made.join('\n') : `${made}`;
  return text.endsWith('\0') ? text : `${text}\n`;
}

/** Returns the paths of these files. */
export function procFilePaths({ self }: Kernel): string[] {
  return [
    ...new Set([
      ...kernelFiles.keys(),
      ...Object.keys({ ...self.state.input.config.sysctls, ...self.state.nodeCgroups }),
    ]),
  ];
}
