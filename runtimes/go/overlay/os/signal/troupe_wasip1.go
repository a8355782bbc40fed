// Signals come from the host.

package signal

import "syscall"

// TroupeDeliver hands a signal to those who asked for it. It returns false if nobody handles or ignores it.
func TroupeDeliver(sig syscall.Signal) bool {
	handlers.Lock()
	isWanted := handlers.ref[sig] > 0
	handlers.Unlock()
	process(sig)
	return isWanted || Ignored(sig)
}
