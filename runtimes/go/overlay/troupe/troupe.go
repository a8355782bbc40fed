// Package troupe connects a program to the simulated cluster. What is no system call travels as frames: see process/frame-bytes.ts.
//
// There is one thread, and goroutines switch only where they block, unlock or make a system call. So nothing here needs a
// lock, but no call that may take one, such as a method of a context, may come between a check and what rests on it.
package troupe

import (
	"encoding/binary"
	"os"
	"os/signal"
	"runtime"
	"syscall"
	_ "time/tzdata" // Even distroless images have time zones.
	"unsafe"
)

const (
	frameRequest = iota + 1
	frameResponse
	frameData
	frameEnd
	frameClose
	frameOpen
	frameLookup
	frameSignal
	frameFileChanged
)

//go:wasmimport troupe send
//go:noescape
func hostSend(kind, id uint32, head string, body unsafe.Pointer, size uint32)

//go:wasmimport troupe take
//go:noescape
func hostTake(into unsafe.Pointer)

//go:wasmimport troupe writable
func hostWritable(from uint32)

//go:wasmimport troupe idle
func hostIdle(until int64)

// hostTick is called by the loops of all functions: see wasm/metering.ts.
//
//go:wasmimport troupe tick
func hostTick(block, function uint32) uint32

func send(kind, id uint32, head string, body []byte) {
	hostSend(kind, id, head, unsafe.Pointer(unsafe.SliceData(body)), uint32(len(body)))
}

func init() {
	hostWritable(runtime.TroupeWritable())
	// The linker keeps only the imports that Go code calls.
	hostTick(0, 0)
	go readFrames()
}

// Initialized is called after all packages are initialized. The host may keep this moment, and start from it again.
func Initialized() {
	// If a package has waited for something, the host takes this pause for an ordinary one, and needs a time to go on.
	hostIdle(1)
	runtime.TroupeRestart()
}

// readFrames must never switch, since the host has the frames only during this step.
func readFrames() {
	for {
		frame := make([]byte, runtime.TroupeAwait())
		hostTake(unsafe.Pointer(&frame[0]))
		number := func(i int) uint32 { return binary.LittleEndian.Uint32(frame[4*i:]) }
		kind, id, head, body := number(0), number(1), string(frame[12:12+number(2)]), frame[12+number(2):]
		switch kind {
		case frameSignal:
			go deliver(syscall.Signal(id))
		case frameFileChanged:
			for _, watcher := range syscall.TroupeFileWatchers {
				watcher(head)
			}
		default:
			if s := streams[id]; s != nil {
				s.receive(kind, head, body)
			}
		}
	}
}

// deliver hands a signal to the program. The first process of a container cannot die of it, so Go's runtime exits with 2.
func deliver(sig syscall.Signal) {
	if !signal.TroupeDeliver(sig) && (sig <= syscall.SIGABRT || sig == syscall.SIGTERM) {
		os.Exit(2)
	}
}
