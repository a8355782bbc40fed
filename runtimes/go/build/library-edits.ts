/** The edits of Go's standard library. The files in `../overlay/` have what takes the place of a renamed function. */

/** A text that must occur exactly once in a file, and what it becomes. */
export interface SourceEdit {
  readonly file: string;
  readonly text: string;
  readonly by: string;
}

const start = 'TEXT _rt0_wasm_wasip1(SB),NOSPLIT,$0\n';
const resume = `\tMOVD $runtime·troupeRegisters(SB), RET0
\tMOVD 0(RET0), SP
\tGet SP
\tIf
\t\tMOVD 8(RET0), g
\t\tCall wasm_pc_f_loop(SB)
\t\tReturn
\tEnd
`;
const command = 'func Command(name string, arg ...string) *Cmd {\n';

/** Renames a function. One that is named `_` is no longer called. */
function rename(file: string, head: string, name: string, to = '_'): SourceEdit {
  return { file, text: `\nfunc ${head}${name}(`, by: `\nfunc ${head}${to}(` };
}

/** Adds code after a text, on the same line. */
function append(file: string, text: string, added: string): SourceEdit {
  return { file, text, by: text + added };
}

const fipsSetting = 'godebug.Value("#fips140")\n';
/** The runtime's most frequent calls. Goroutines switch only within other calls, so these need not keep the order of memory. */
const inlinedAtomics =
  'Load Loadp Load8 Load64 LoadAcq Loaduintptr Store Store64 StoreRel Xadd Xadd64 Cas Cas64 CasRel';
const replacedFunctions = {
  'runtime/debug.go': ['GOMAXPROCS', 'SetDefaultGOMAXPROCS', 'NumCPU'],
  'runtime/os_wasm.go': ['crash'],
  'syscall/syscall_linux.go': ['Syscall', 'Syscall6', 'RawSyscall', 'RawSyscall6'],
  'syscall/exec_unix.go': ['forkExec'],
  'net/interface_stub.go': ['interfaceTable', 'interfaceAddrTable'],
};

/** Package syscall has its files for Linux. In the packages above it, these take the place of files for WASI. */
export const librarySwaps: Readonly<Record<string, Readonly<Record<string, readonly string[]>>>> = {
  os: {
    'dirent_wasip1.go': ['dirent_linux.go'],
    'file_open_wasip1.go': ['file_open_unix.go'],
    'pipe_wasm.go': ['pipe2_unix.go'],
    'stat_wasip1.go': ['stat_linux.go'],
    'sys_bsd.go': ['sys_linux.go'],
    'sys_wasip1.go': ['sys_unix.go'],
    'executable_wasm.go': ['executable_procfs.go'],
  },
  runtime: { 'netpoll_wasip1.go': [] },
  net: {
    'fd_fake.go': ['fd_posix.go', 'writev_unix.go'],
    'fd_wasip1.go': ['fd_unix.go'],
    'file_wasip1.go': ['file_posix.go', 'file_unix.go'],
    'net_fake.go': ['sock_posix.go', 'sock_cloexec.go'],
    'sockopt_fake.go': ['sockopt_linux.go', 'sockopt_posix.go'],
    'sockoptip_stub.go': ['sockoptip4_linux.go', 'sockoptip6_posix.go'],
    'tcpsockopt_stub.go': ['tcpsockopt_posix.go', 'tcpsockopt_unix.go'],
  },
  'internal/poll': {
    'fd_wasip1.go': [
      'fd_unixjs.go',
      'fd_writev_unix.go',
      'iovec_unix.go',
      'writev.go',
      'sockopt.go',
      'sockopt_unix.go',
      'sockopt_linux.go',
      'sockoptip.go',
    ],
    'sys_cloexec.go': ['sock_cloexec.go', 'hook_cloexec.go'],
  },
  'internal/syscall/unix': {
    'at_wasip1.go': [
      'at.go',
      'at_fstatat.go',
      'at_sysnum_linux.go',
      'at_sysnum_fstatat_linux.go',
      'fchmodat_linux.go',
      'renameat2_sysnum_linux.go',
    ],
    'fcntl_wasip1.go': ['fcntl_unix.go'],
    'net_wasip1.go': ['net.go'],
    'nonblocking_wasip1.go': ['nonblocking_unix.go'],
    'utimes_wasip1.go': ['utimes.go'],
  },
};

export const libraryEdits: readonly SourceEdit[] = [
  // `_start` continues where the program has paused.
  { file: 'runtime/rt0_wasip1_wasm.s', text: start, by: start + resume },
  rename('runtime/lock_wasip1.go', '', 'beforeIdle'),
  rename('runtime/proc.go', '', 'runqput', 'goRunqput'),
  rename('runtime/mem_wasm.go', '', 'sbrk'),
  rename('sync/mutex.go', '(m *Mutex) ', 'Unlock', 'goUnlock'),
  rename('sync/rwmutex.go', '(rw *RWMutex) ', 'Unlock', 'goUnlock'),
  rename('sync/rwmutex.go', '(rw *RWMutex) ', 'RUnlock', 'goRUnlock'),
  { file: 'sync/rwmutex.go', text: '\n\trw.w.Unlock()\n', by: '\n\trw.w.goUnlock()\n' },
  ...Object.entries(replacedFunctions).flatMap(([file, names]) => names.map((name) => rename(file, '', name))),
  ...inlinedAtomics.split(' ').map((name) => ({
    file: 'internal/runtime/atomic/atomic_wasm.go',
    text: `//go:noinline\nfunc ${name}(`,
    by: `//\nfunc ${name}(`,
  })),
  { file: 'runtime/proc.go', text: 'gogetenv("GOMAXPROCS")', by: 'troupeTakeProcs()' },
  { file: 'runtime/metrics.go', text: 'uint64(gomaxprocs)', by: 'uint64(GOMAXPROCS(0))' },
  {
    file: 'runtime/mgcpacer.go',
    text: 'uint64(c.memoryLimit.Load())',
    by: 'uint64(troupeMemoryLimit(c.memoryLimit.Load()))',
  },
  // With this mode, a program for WebAssembly panics at its start.
  {
    file: 'crypto/internal/fips140/fips140.go',
    text: fipsSetting,
    by: `${fipsSetting.trim()}; if v == "on" || v == "only" || v == "debug" { v = ""; runtime.TroupeOmit("FIPS 140 mode") }\n`,
  },
  { file: 'crypto/fips140/enforcement.go', text: '.Value() == "only"', by: '.Value() == "only" && false' },
  // On wasip1 both waits for signals are busy loops, so the program would never be idle.
  {
    file: 'runtime/sigqueue.go',
    text: '//go:linkname signalWaitUntilIdle os/signal.signalWaitUntilIdle\nfunc signalWaitUntilIdle(',
    by: '//\nfunc _(',
  },
  { file: 'os/signal/signal_unix.go', text: 'watchSignalLoop = loop', by: 'watchSignalLoop = func() {}' },
  rename('time/sleep.go', '', 'when', 'goWhen'),
  { file: 'runtime/time.go', text: 'func timeSleep(ns int64) {', by: 'func timeSleep(ns int64) { TroupeNoteTimer(ns)' },
  append(
    'runtime/netpoll.go',
    'func poll_runtime_pollSetDeadline(pd *pollDesc, d int64, mode int) {',
    ' TroupeNoteTimer(d)',
  ),
  // A goroutine that polls the clock sleeps now and then.
  append('runtime/runtime2.go', '\tcoroarg *coro', '; troupe troupePolling'),
  append('runtime/proc.go', '\tnewg.gopc = callerpc', '; newg.troupe = troupePolling{}'),
  append('runtime/proc.go', '\tmp.waitlock = lock', '; troupeNoteBlocking(gp, reason)'),
  append('runtime/time.go', 'func (t *timer) maybeRunChan(c *hchan) {', ' TroupeReadClock()'),
  append('time/time.go', '\nfunc Now() Time {', ' troupeReadClock()'),
  append('time/time.go', '\nfunc Since(t Time) Duration {', ' troupeReadClock()'),
  append('time/time.go', '\nfunc Until(t Time) Duration {', ' troupeReadClock()'),
  { file: 'runtime/os_wasm.go', text: '_NSIG = 0', by: '_NSIG = 65' },
  { file: 'runtime/runtime.go', text: 'return int(physPageSize)', by: 'return 4096' },
  { file: 'syscall/syscall_linux.go', text: '"internal/runtime/syscall/linux"', by: '' },
  { file: 'syscall/syscall_linux.go', text: 'linux.Syscall6(', by: 'runtime_doAllThreadsSyscall(' },
  rename('syscall/syscall_linux.go', '', 'rawSyscallNoError', 'goRawSyscallNoError'),
  rename('syscall/syscall_linux.go', '', 'runtime_doAllThreadsSyscall', 'goDoAllThreadsSyscall'),
  {
    file: 'internal/syscall/unix/fcntl_unix.go',
    text: 'fcntl(int32(fd), int32(cmd), int32(arg))\n\tif val == -1',
    by: 'func() (int, syscall.Errno) { r, _, e := syscall.Syscall(syscall.SYS_FCNTL, uintptr(fd), uintptr(cmd), uintptr(arg)); return int(r), e }()\n\tif val == -1',
  },
  { file: 'os/executable_procfs.go', text: 'switch runtime.GOOS', by: 'switch "linux"' },
  // No file with a name makes its reader wait, so the calls that find that out are saved.
  { file: 'os/file_unix.go', text: 'pollable := kind == kindOpenFile || ', by: 'pollable := ' },
  {
    file: 'os/exec/exec.go',
    text: command,
    by: `${command.trim()} runtime.TroupeOmit("starting the program " + name)\n`,
  },
  // As net.core.somaxconn.
  { file: 'net/sock_stub.go', text: 'return syscall.SOMAXCONN', by: 'return max(4096, syscall.SOMAXCONN)' },
  rename('net/lookup_unix.go', '(r *Resolver) ', 'lookupHost'),
  rename('net/lookup_unix.go', '(r *Resolver) ', 'lookupIP', 'goOwnLookupIP'),
  rename('net/sock_posix.go', '', 'socket', 'goSocket'),
  rename('crypto/tls/tls.go', '', 'Client', 'goClient'),
  { file: 'net/http/roundtrip.go', text: '\treturn t.roundTrip(req)', by: '\treturn t.troupeRoundTrip(req)' },
];
