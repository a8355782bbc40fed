// The runtime's side of Troupe: when no goroutine can run, the program returns to its host.

package runtime

import "unsafe"

// troupeRegisters has SP and g of a paused program, so that its linear memory is its whole state.
var troupeRegisters [2]uint64

// troupeReader is the goroutine that waits for frames from the host.
var troupeReader guintptr

// troupePause unwinds the WebAssembly stack. It returns when the host calls _start again.
func troupePause()

// troupeIdle tells the host when the next timer is due, or 0 if there is none.
//
//go:wasmimport troupe idle
func troupeIdle(until int64)

// troupePending returns the size of the host's next frame, or 0 if there is none.
//
//go:wasmimport troupe pending
func troupePending() int32

// troupeMayGrow asks the host whether the heap may end at an address.
//
//go:wasmimport troupe mayGrow
func troupeMayGrow(end uint64) bool

// troupeStack copies the top of a stack that is to be described, and returns its size in bytes.
//
//go:wasmimport troupe stack
//go:noescape
func troupeStack(into unsafe.Pointer, size uint32) uint32

// TroupeOmit names something that is not simulated among the assumptions of the run.
//
//go:wasmimport troupe omit
//go:noescape
func TroupeOmit(what string)

// A TroupeCall is a system call of Linux. The host sets its result, or a negated error.
type TroupeCall struct {
	Number uintptr
	Args   [6]uintptr
	Result int
}

// troupeSyscall makes a TroupeCall for a goroutine. It returns false if that has to wait, and then to call again.
//
//go:wasmimport troupe syscall
//go:noescape
func troupeSyscall(call unsafe.Pointer, goroutine uint32) bool

// troupeWoken returns a goroutine that is to go on, or 0.
//
//go:wasmimport troupe woken
func troupeWoken() uint32

// troupeWaiting counts the goroutines that wait in a system call, or are held.
var troupeWaiting int

// TroupeSyscall makes a system call. One that takes time stops only its caller.
func TroupeSyscall(call *TroupeCall) {
	for !troupeSyscall(unsafe.Pointer(call), uint32(uintptr(unsafe.Pointer(getg())))) {
		troupeWait()
	}
	troupePassCall(call.Number)
}

// troupeWait parks the caller until the host wakes it.
func troupeWait() {
	troupeWaiting++
	gopark(nil, nil, waitReasonZero, traceBlockNet, 1)
	troupeWaiting--
}

// troupeTimer tells the host of the first timer that lasts so many seconds.
//
//go:wasmimport troupe timer
func troupeTimer(seconds int32)

var troupeHasTimer [601]bool

// TroupeNoteTimer notes the length of a timer or a sleep.
func TroupeNoteTimer(ns int64) {
	if s := (ns + 5e8) / 1e9; s > 0 && s < int64(len(troupeHasTimer)) && !troupeHasTimer[s] {
		troupeHasTimer[s] = true
		troupeTimer(int32(s))
	}
}

// A program that the host has stopped cannot print its own stack. A new instance does that, and exits.
func init() {
	var words [4096]uintptr
	count := int(troupeStack(unsafe.Pointer(&words), uint32(unsafe.Sizeof(words)))) / 8
	if count == 0 {
		return
	}
	for at := 0; at < count; {
		pc := words[at]
		f := findfunc(pc)
		if !f.valid() {
			break
		}
		// A return address can be on the line after its call.
		file, line := funcline1(f, max(f.entry(), pc-uintptr(min(at, 1))), false)
		print(funcname(f), "\t", file, ":", line, "\n")
		at += int(funcspdelta(f, pc))/8 + 1
	}
	exit(0)
}

// beforeIdle is called by the scheduler when it has nothing to run.
func beforeIdle(now, pollUntil int64) (*g, bool) {
	gp := troupeNext()
	if gp == nil {
		troupeIdle(pollUntil)
		troupePause()
		troupeFollowFault()
		gp = troupeNext()
	}
	return gp, gp == nil
}

// troupeNext returns a goroutine for which the host has something.
func troupeNext() *g {
	if gp := troupeReader.ptr(); gp != nil && troupePending() != 0 {
		troupeReader = 0
		return gp
	}
	if troupeWaiting == 0 {
		return nil
	}
	return guintptr(troupeWoken()).ptr()
}

// runqput gives a goroutine a random place in the run queue, which on WebAssembly is otherwise first in, first out.
func runqput(pp *p, gp *g, next bool) {
	goRunqput(pp, gp, next)
	if head, tail := pp.runqhead, pp.runqtail; tail-head > 1 {
		size := uint32(len(pp.runq))
		last, other := (tail-1)%size, (head+cheaprandn(tail-head))%size
		pp.runq[last], pp.runq[other] = pp.runq[other], pp.runq[last]
	}
}

// sbrk leaves the size of the memory to the host, which has the container's limit.
func sbrk(n uintptr) unsafe.Pointer {
	start := bloc
	end := start + memRound(n)
	if !troupeMayGrow(uint64(end)) {
		return nil
	}
	bloc, blocMax = end, max(end, blocMax)
	return unsafe.Pointer(start)
}

// signalWaitUntilIdle has nothing to wait for, since the host calls the handlers of signals itself.
//
//go:linkname signalWaitUntilIdle os/signal.signalWaitUntilIdle
func signalWaitUntilIdle() {}

// TroupeAwait parks the caller until the host has a frame, and returns its size.
func TroupeAwait() int {
	for troupePending() == 0 {
		troupeReader.set(getg())
		gopark(nil, nil, waitReasonIOWait, traceBlockNet, 1)
	}
	return int(troupePending())
}

// TroupeRestart returns to the host, which may keep this moment and start from it again. Then it takes a new seed.
func TroupeRestart() {
	troupePause()
	var seed [32]byte
	readRandom(seed[:])
	globalRand.state.Init(seed)
	mrandinit(getg().m)
	troupeSalt = cheaprand() | 1
	troupeFollowFault()
}

// TroupeWritable returns the address below which memory never changes.
func TroupeWritable() uint32 {
	return uint32(min(firstmoduledata.noptrdata, uintptr(unsafe.Pointer(&firstmoduledata))))
}
