// What a process knows of its container.

package syscall

import "runtime"

// TroupeHostname is the pod's, which leader election uses for the names of its candidates.
var TroupeHostname = func() string {
	name, _ := Getenv("HOSTNAME")
	return name
}

// TroupeFileWatchers are called with the path of each mounted file that the kubelet changes.
var TroupeFileWatchers []func(path string)

// TroupeSocket is the descriptor of every socket. No file has it.
const TroupeSocket = 1 << 30

// SetsockoptInt succeeds, since a server that cannot set its options does not start.
func SetsockoptInt(fd, level, option, value int) error {
	if fd != TroupeSocket {
		return ENOTSOCK
	}
	runtime.TroupeOmit("an option that is set on the descriptor of a socket")
	return nil
}

// Errors begin in lower case, as on Linux. Programs look for texts such as "connection reset by peer".
func init() {
	errorstr[EADDRNOTAVAIL], errorstr[EHOSTUNREACH] = "cannot assign requested address", "no route to host"
	for i, text := range errorstr {
		if len(text) > 1 && text[1] >= 'a' {
			errorstr[i] = string(rune(text[0]|0x20)) + text[1:]
		}
	}
}
