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

export const libraryEdits: readonly SourceEdit[] = [
  // `_start` continues where the program has paused.
  { file: 'runtime/rt0_wasip1_wasm.s', text: start, by: start + resume },
  rename('runtime/lock_wasip1.go', '', 'beforeIdle'),
  rename('runtime/proc.go', '', 'runqput', 'goRunqput'),
  rename('runtime/mem_wasm.go', '', 'sbrk'),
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
  rename('net/dial.go', '(sd *sysDialer) ', 'dialSingle', 'goDialSingle'),
  rename('net/dial.go', '(lc *ListenConfig) ', 'Listen', 'goListen'),
  rename('net/lookup_unix.go', '(r *Resolver) ', 'lookupHost'),
  rename('net/lookup_unix.go', '(r *Resolver) ', 'lookupIP', 'goOwnLookupIP'),
  rename('net/net_fake.go', '', 'socket', 'goSocket'),
  rename('crypto/tls/tls.go', '', 'Client', 'goClient'),
  { file: 'net/http/roundtrip.go', text: '\treturn t.roundTrip(req)', by: '\treturn t.troupeRoundTrip(req)' },
];
