// Names of Linux that Go lacks for WASI, and that dependencies use in files for every system but Windows.
// The values are those of Linux on amd64. A call that Troupe does not simulate says so in the run, and fails.

package syscall

import "runtime"

const (
	EWOULDBLOCK = EAGAIN

	// WASI has no such errors, so no call returns them.
	ENODATA   = Errno(0x100 + 61)
	ESHUTDOWN = Errno(0x100 + 108)
	EHOSTDOWN = Errno(0x100 + 112)

	SIGIOT    = SIGABRT
	SIGIO     = SIGPOLL
	SIGVTALRM = SIGVTARLM
)

const (
	SOL_SOCKET, SO_REUSEADDR, SO_BROADCAST, SO_SNDBUF, SO_RCVBUF, SO_KEEPALIVE, SO_LINGER = 1, 2, 6, 7, 8, 9, 13
	TCP_NODELAY, MSG_PEEK, MSG_CTRUNC, MSG_TRUNC, MSG_DONTWAIT                            = 1, 2, 8, 0x20, 0x40
	LOCK_SH, LOCK_EX, LOCK_NB, LOCK_UN                                                    = 1, 2, 4, 8
	PROT_NONE, PROT_READ, PROT_WRITE, MAP_SHARED, MAP_PRIVATE, MAP_ANON, MADV_RANDOM      = 0, 1, 2, 1, 2, 0x20, 1
	F_OK, RUSAGE_SELF, RLIMIT_AS, RLIM_INFINITY                                           = 0, 0, 9, -1
	SYS_IOCTL, TIOCGWINSZ, TIOCSWINSZ                                                     = 16, 0x5413, 0x5414
)

type Linger struct{ Onoff, Linger int32 }

type RawSockaddrUnix struct {
	Family uint16
	Path   [108]int8
}

type Statfs_t struct {
	Type, Bsize, Namelen, Frsize, Flags int64
	Blocks, Bfree, Bavail, Files, Ffree uint64
}

// TroupeUnsupported reports a system call that Troupe does not simulate, and returns its error.
func TroupeUnsupported(call string) error {
	runtime.TroupeOmit("the system call " + call)
	return ENOSYS
}

func Access(string, uint32) error                    { return TroupeUnsupported("access") }
func Chroot(string) error                            { return TroupeUnsupported("chroot") }
func Exec(string, []string, []string) error          { return TroupeUnsupported("execve") }
func Fdatasync(fd int) error                         { return Fsync(fd) }
func Flock(int, int) error                           { return TroupeUnsupported("flock") }
func Getrusage(int, *Rusage) error                   { return TroupeUnsupported("getrusage") }
func Mkfifo(string, uint32) error                    { return TroupeUnsupported("mkfifo") }
func Mmap(int, int64, int, int, int) ([]byte, error) { return nil, TroupeUnsupported("mmap") }
func Munmap([]byte) error                            { return TroupeUnsupported("munmap") }
func Setrlimit(int, *Rlimit) error                   { return TroupeUnsupported("setrlimit") }
func SetsockoptLinger(int, int, int, *Linger) error  { return TroupeUnsupported("setsockopt") }
func Statfs(string, *Statfs_t) error                 { return TroupeUnsupported("statfs") }

// UnixRights encodes descriptors for a Unix socket, which cannot be opened here.
func UnixRights(...int) []byte { return nil }
