// Names of Linux that dependencies of Kubernetes mention and seldom use.

package syscall

const (
	EWOULDBLOCK = EAGAIN
	SOL_SOCKET  = 1
)

const (
	LOCK_SH = 1 << iota
	LOCK_EX
	LOCK_NB
	LOCK_UN
)

// Flock always succeeds: no other process has these files.
func Flock(fd, how int) error { return nil }

func UnixRights(fds ...int) []byte { return nil }
