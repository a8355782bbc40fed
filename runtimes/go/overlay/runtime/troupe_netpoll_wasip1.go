// The network poller. It is that of Linux, except that it never blocks: an idle program returns to its host instead.

package runtime

import "unsafe"

const (
	troupeEpollCreate = 20
	troupeEpollCtl    = 21
	troupeEpollWait   = 22

	troupeEpollAdd    = 1
	troupeEpollDelete = 2
	troupeCloseOnExec = 0x80000

	troupeEventIn        = 0x1
	troupeEventOut       = 0x4
	troupeEventError     = 0x8
	troupeEventHangUp    = 0x10
	troupeEventPeerEnded = 0x2000
	troupeEventEdge      = 1 << 31
)

// A troupeEvent is a struct epoll_event. Addresses have 32 bits, so its data has room for the sequence number too.
type troupeEvent struct {
	events, _   uint32
	desc, fdseq uint32
}

var (
	// troupeEpoll is made with the first descriptor that needs it.
	troupeEpoll  = ^uintptr(0)
	troupeEvents [128]troupeEvent
)

// troupeCallNow makes a system call that never waits, and lets no other goroutine run.
func troupeCallNow(number, a1, a2, a3, a4 uintptr) int {
	call := TroupeCall{Number: number, Args: [6]uintptr{a1, a2, a3, a4}}
	troupeSyscall(unsafe.Pointer(&call), 0)
	return call.Result
}

func troupeControl(operation, fd uintptr, event troupeEvent) int32 {
	troupeEvents[0] = event
	return int32(-troupeCallNow(troupeEpollCtl, troupeEpoll, operation, fd, uintptr(unsafe.Pointer(&troupeEvents))))
}

func netpollinit() {}

func netpollIsPollDescriptor(fd uintptr) bool { return fd == troupeEpoll }

func netpollopen(fd uintptr, pd *pollDesc) int32 {
	if troupeEpoll == ^uintptr(0) {
		result := troupeCallNow(troupeEpollCreate, troupeCloseOnExec, 0, 0, 0)
		if result < 0 {
			return int32(-result)
		}
		troupeEpoll = uintptr(result)
	}
	const events = troupeEventIn | troupeEventOut | troupeEventPeerEnded | troupeEventEdge
	event := troupeEvent{events: events, desc: uint32(uintptr(unsafe.Pointer(pd))), fdseq: uint32(pd.fdseq.Load())}
	return troupeControl(troupeEpollAdd, fd, event)
}

func netpollclose(fd uintptr) int32 { return troupeControl(troupeEpollDelete, fd, troupeEvent{}) }

func netpollarm(*pollDesc, int) {}

func netpollBreak() {}

func netpoll(int64) (ready gList, delta int32) {
	if troupeEpoll == ^uintptr(0) {
		return
	}
	// The scheduler pauses if this returns nobody, so it must not leave any event behind.
	for count := len(troupeEvents); count == len(troupeEvents); {
		count = troupeCallNow(troupeEpollWait, troupeEpoll, uintptr(unsafe.Pointer(&troupeEvents)), uintptr(count), 0)
		if count < 0 {
			throw("runtime: netpoll failed")
		}
		for _, event := range troupeEvents[:count] {
			var mode int32
			if event.events&(troupeEventIn|troupeEventPeerEnded|troupeEventHangUp|troupeEventError) != 0 {
				mode += 'r'
			}
			if event.events&(troupeEventOut|troupeEventHangUp|troupeEventError) != 0 {
				mode += 'w'
			}
			pd := (*pollDesc)(unsafe.Pointer(uintptr(event.desc)))
			if fdseq := pd.fdseq.Load(); mode != 0 && uint32(fdseq) == event.fdseq {
				pd.setEventErr(event.events == troupeEventError, fdseq)
				delta += netpollready(&ready, pd, mode)
			}
		}
	}
	return
}
