/** The edits of Go's standard library. The files in `../overlay/` have what takes the place of a renamed function. */

/** A text that must occur exactly once in a file, and what it becomes. */
export interface SourceEdit {
  readonly file: string;
  readonly text: string;
  readonly by: string;
  /** Whether some releases lack the text. */
  readonly isOptional?: boolean;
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

const fipsSetting = 'godebug.Value("#fips140")\n';
const descriptorCalls = {
  'net/fd_fake.go': ['accept', 'Close', 'Read', 'Write', 'SetReadDeadline', 'SetWriteDeadline'],
  'net/fd_wasip1.go': ['closeRead', 'closeWrite'],
};
const replacedFunctions = {
  'runtime/debug.go': ['GOMAXPROCS', 'SetDefaultGOMAXPROCS', 'NumCPU'],
  'runtime/os_wasm.go': ['crash'],
  'syscall/net_wasip1.go': ['SetsockoptInt'],
  'net/interface_stub.go': ['interfaceTable', 'interfaceAddrTable'],
  'net/sockopt_fake.go': ['setReadBuffer', 'setWriteBuffer', 'setKeepAlive', 'setLinger'],
  'net/tcpsockopt_stub.go': ['setNoDelay', 'setKeepAliveIdle', 'setKeepAliveInterval', 'setKeepAliveCount'],
};

export const libraryEdits: readonly SourceEdit[] = [
  // `_start` continues where the program has paused.
  { file: 'runtime/rt0_wasip1_wasm.s', text: start, by: start + resume },
  rename('runtime/lock_wasip1.go', '', 'beforeIdle'),
  rename('runtime/proc.go', '', 'runqput', 'goRunqput'),
  rename('runtime/mem_wasm.go', '', 'sbrk'),
  ...Object.entries(replacedFunctions).flatMap(([file, names]) => names.map((name) => rename(file, '', name))),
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
  { file: 'syscall/syscall_wasip1.go', text: 'return "wasip1", nil', by: 'return TroupeHostname(), nil' },
  {
    file: 'os/exec/exec.go',
    text: command,
    by: `${command.trim()} runtime.TroupeOmit("starting the program " + name)\n`,
  },
  { file: 'net/fd_fake.go', text: '\t*fakeNetFD\n', by: '\t*fakeNetFD; troupe TroupeSocket; troupeIsClosed bool\n' },
  rename('net/fd_fake.go', '(fd *netFD) ', 'SetDeadline'),
  ...Object.entries(descriptorCalls).flatMap(([file, names]) =>
    names.map((name) => rename(file, '(fd *netFD) ', name, `go${name.charAt(0).toUpperCase()}${name.slice(1)}`)),
  ),
  rename('net/lookup_unix.go', '(r *Resolver) ', 'lookupHost'),
  rename('net/lookup_unix.go', '(r *Resolver) ', 'lookupIP', 'goOwnLookupIP'),
  rename('net/net_fake.go', '', 'socket', 'goSocket'),
  rename('crypto/tls/tls.go', '', 'Client', 'goClient'),
  { file: 'net/http/roundtrip.go', text: '\treturn t.roundTrip(req)', by: '\treturn t.troupeRoundTrip(req)' },
];
