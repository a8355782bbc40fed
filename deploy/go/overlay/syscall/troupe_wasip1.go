// What a process knows of its container.

package syscall

// TroupeHostname is the pod's, which leader election uses for the names of its candidates.
var TroupeHostname = func() string {
	name, _ := Getenv("HOSTNAME")
	return name
}

// TroupeFileWatchers are called with the path of each mounted file that the kubelet changes.
var TroupeFileWatchers []func(path string)

// Errors begin in lower case, as on Linux. Programs look for texts such as "connection reset by peer".
func init() {
	for i, text := range errorstr {
		if len(text) > 1 && text[1] >= 'a' {
			errorstr[i] = string(rune(text[0]|0x20)) + text[1:]
		}
	}
}
