// What all sockets have: deadlines, and goroutines that wait for them.

package troupe

import (
	"net"
	"os"
	"time"
)

type waits struct {
	changed                     chan struct{}
	isClosed                    bool
	readDeadline, writeDeadline time.Time
	// isWriting says that a write is under way. Others wait for it, so that its bytes stay together.
	isWriting bool
}

// wake wakes all who wait for a change.
func (w *waits) wake() {
	if w.changed != nil {
		close(w.changed)
		w.changed = nil
	}
}

func (w *waits) changes() <-chan struct{} {
	if w.changed == nil {
		w.changed = make(chan struct{})
	}
	return w.changed
}

func (w *waits) close() {
	w.isClosed = true
	w.wake()
}

// check returns why a call with this deadline cannot be made.
func (w *waits) check(deadline time.Time) error {
	// Reading the clock may let other goroutines run, so it comes first.
	isLate := !deadline.IsZero() && time.Until(deadline) <= 0
	if w.isClosed {
		return net.ErrClosed
	} else if isLate {
		return os.ErrDeadlineExceeded
	}
	return nil
}

// await waits until there is something to read, or returns why there will not be.
func (w *waits) await(isReady func() bool) error { return w.awaitUntil(&w.readDeadline, isReady) }

// awaitUntil waits until isReady, unless the socket is closed or a deadline passes, which may change meanwhile.
func (w *waits) awaitUntil(deadline *time.Time, isReady func() bool) error {
	for {
		if err := w.check(*deadline); err != nil || isReady() {
			return err
		}
		changed := w.changes()
		if deadline.IsZero() {
			<-changed
			continue
		}
		timer := time.NewTimer(time.Until(*deadline))
		select {
		case <-changed:
		case <-timer.C:
		}
		timer.Stop()
	}
}

func (w *waits) SetDeadline(t time.Time) error {
	w.writeDeadline = t
	return w.SetReadDeadline(t)
}

func (w *waits) SetReadDeadline(t time.Time) error {
	w.readDeadline = t
	w.wake()
	return nil
}

func (w *waits) SetWriteDeadline(t time.Time) error {
	w.writeDeadline = t
	if w.isWriting {
		w.wake()
	}
	return nil
}
