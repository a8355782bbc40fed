// What a process knows of its container.

package syscall

// TroupeHostname is the pod's, which leader election uses for the names of its candidates.
var TroupeHostname = func() string {
	name, _ := Getenv("HOSTNAME")
	return name
}

// TroupeFileWatchers are called with the path of each mounted file that the kubelet changes.
var TroupeFileWatchers []func(path string)
