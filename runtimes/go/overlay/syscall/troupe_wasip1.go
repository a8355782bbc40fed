// This package is built from its files for Linux. Their system calls go to the host: see kernel/linux/linux-calls.ts.

package syscall

import "runtime"

// TroupeFileWatchers are called with the path of each mounted file that the kubelet changes.
var TroupeFileWatchers []func(path string)

// A stack may move while its goroutine waits, so all that the arguments point to is on the heap.
// As on amd64, the second result is the third argument, which some callers of mremap rely on.
//
//go:uintptrescapes
func Syscall6(trap, a1, a2, a3, a4, a5, a6 uintptr) (r1, r2 uintptr, err Errno) {
	call := runtime.TroupeCall{Number: trap, Args: [6]uintptr{a1, a2, a3, a4, a5, a6}}
	if runtime.TroupeSyscall(&call); call.Result < 0 {
		return ^uintptr(0), 0, Errno(-call.Result)
	}
	return uintptr(call.Result), a3, 0
}

//go:uintptrescapes
func RawSyscall6(trap, a1, a2, a3, a4, a5, a6 uintptr) (r1, r2 uintptr, err Errno) {
	return Syscall6(trap, a1, a2, a3, a4, a5, a6)
}

//go:uintptrescapes
func Syscall(trap, a1, a2, a3 uintptr) (r1, r2 uintptr, err Errno) {
	return Syscall6(trap, a1, a2, a3, 0, 0, 0)
}

//go:uintptrescapes
func RawSyscall(trap, a1, a2, a3 uintptr) (r1, r2 uintptr, err Errno) {
	return Syscall6(trap, a1, a2, a3, 0, 0, 0)
}

func rawSyscallNoError(trap, a1, a2, a3 uintptr) (r1, r2 uintptr) {
	r1, r2, _ = Syscall(trap, a1, a2, a3)
	return
}

func runtime_doAllThreadsSyscall(trap, a1, a2, a3, a4, a5, a6 uintptr) (r1, r2, err uintptr) {
	r1, r2, errno := Syscall6(trap, a1, a2, a3, a4, a5, a6)
	return r1, r2, uintptr(errno)
}

func forkExec(name string, _ []string, _ *ProcAttr) (int, error) {
	runtime.TroupeOmit("starting the program " + name)
	return 0, ENOSYS
}

// Dup2 exists on amd64, for which most programs are written.
func Dup2(from, to int) error { return Dup3(from, to, 0) }

//go:wasmimport wasi_snapshot_preview1 random_get
//go:noescape
func randomGet(into *byte, size uint32) uint32

// RandomGet is what crypto/rand calls on WASI.
func RandomGet(b []byte) error {
	if len(b) > 0 {
		randomGet(&b[0], uint32(len(b)))
	}
	return nil
}
