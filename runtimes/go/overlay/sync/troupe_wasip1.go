// After an unlock, another goroutine may run first: see runtime/troupe_switches_wasip1.go.

package sync

import (
	"internal/runtime/sys"
	"runtime"
)

func (m *Mutex) Unlock() {
	m.goUnlock()
	if entry := runtime.TroupePass(sys.GetCallerPC()); entry != nil {
		runtime.TroupeReach(entry)
	}
}

func (rw *RWMutex) Unlock() {
	rw.goUnlock()
	if entry := runtime.TroupePass(sys.GetCallerPC()); entry != nil {
		runtime.TroupeReach(entry)
	}
}

func (rw *RWMutex) RUnlock() {
	rw.goRUnlock()
	if entry := runtime.TroupePass(sys.GetCallerPC()); entry != nil {
		runtime.TroupeReach(entry)
	}
}
