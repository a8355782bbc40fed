// This package is built from its files for Linux. Their system calls go to the host: see kernel/linux-calls.ts.

package syscall

import (
	"runtime"
	"unsafe"
)

// TroupeFileWatchers are called with the path of each mounted file that the kubelet changes.
var TroupeFileWatchers []func(path string)

// TroupeSocket is the descriptor of every socket. No file has it.
const TroupeSocket = 1 << 30

// TroupeRead reads from a descriptor above TroupeSocket, which a connection has during RawConn.Read.
var TroupeRead func(fd uintptr, into []byte) (int, Errno)

// TroupeSetOption sets an option of a descriptor that a socket has during RawConn.Control, or returns false.
var TroupeSetOption func(fd, level, option uintptr, value int) bool

// A stack may move while its goroutine waits, so all that the arguments point to is on the heap.
// As on amd64, the second result is the third argument, which some callers of mremap rely on.
//
//go:uintptrescapes
func Syscall6(trap, a1, a2, a3, a4, a5, a6 uintptr) (r1, r2 uintptr, err Errno) {
	if trap == SYS_READ && int(a1) > TroupeSocket && TroupeRead != nil {
		n, err := TroupeRead(a1, unsafe.Slice((*byte)(unsafe.Pointer(a2)), a3))
		return uintptr(n), a3, err
	}
	if trap == SYS_SETSOCKOPT && a5 == 4 && a4 != 0 && TroupeSetOption != nil {
		if TroupeSetOption(a1, a2, a3, int(*(*int32)(unsafe.Pointer(a4)))) {
			return 0, a3, 0
		}
	}
	result := runtime.TroupeSyscall(&[7]uintptr{trap, a1, a2, a3, a4, a5, a6})
	if result < 0 {
		return ^uintptr(0), 0, Errno(-result)
	}
	return uintptr(result), a3, 0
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
