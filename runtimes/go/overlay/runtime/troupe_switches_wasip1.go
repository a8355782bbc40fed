// Switches of goroutines after unlocks and system calls, where Go could preempt them. The seed chooses them.

package runtime

import (
	"internal/runtime/sys"
	"unsafe"
)

// troupeHold asks the host to wake a goroutine after a while.
//
//go:wasmimport troupe hold
func troupeHold(goroutine uint32)

// troupeIsInterleaved returns whether the fault "interleave" is in force.
//
//go:wasmimport troupe isInterleaved
func troupeIsInterleaved() bool

// A site is a place in the code. Its first switch comes within so many passes, and each gap may be so many times longer than
// the last. So rare code switches as well as hot code, and the switches of a long run cost almost nothing.
const (
	troupeFirstGap          = 8
	troupeGapGrowth         = 8
	troupeGapMax            = 1 << 15
	troupeInterleavedGapMax = 64
	troupeSiteBits          = 13
)

type troupeSite struct {
	// left counts the passes until the next switch. It was drawn from 1 to gap.
	left, gap uint16
}

var (
	// troupeSites has the sites by a hash. Those that share an entry differ with the seed.
	troupeSites [1 << troupeSiteBits]troupeSite
	// troupeSalt is 0 while the packages are initialized, which runs of all seeds may share.
	troupeSalt        uint32
	troupeInterleaved bool
)

// TroupePass counts an unlock or a system call, by a number for its site. If it returns an entry, call TroupeReach with that.
// Alone it is small enough to be inlined.
func TroupePass(site uintptr) *troupeSite {
	entry := &troupeSites[uint32(site)*troupeSalt>>(32-troupeSiteBits)]
	if entry.left <= 1 {
		return entry
	}
	entry.left--
	return nil
}

// troupePassCall tells the sites of system calls apart by the depth of the stack, since all go through a few functions.
func troupePassCall(number uintptr) {
	if entry := TroupePass(number<<20 + getg().stack.hi - sys.GetCallerSP()); entry != nil {
		TroupeReach(entry)
	}
}

// TroupeReach draws the next gap of a site, and switches unless this is its first pass.
func TroupeReach(entry *troupeSite) {
	if troupeSalt == 0 {
		return
	}
	isFirst, gapMax := entry.gap == 0, uint32(troupeGapMax)
	if troupeInterleaved {
		gapMax = troupeInterleavedGapMax
	}
	gap := min(max(troupeFirstGap, uint32(entry.gap)*troupeGapGrowth), gapMax)
	entry.gap, entry.left = uint16(gap), uint16(1+cheaprandn(gap))
	if !isFirst {
		troupeSwitch()
	} else if entry.left--; entry.left == 0 {
		TroupeReach(entry)
	}
}

// troupeSwitch lets the goroutines that are ready run first. Or it lets time pass, so that new requests can come first too.
func troupeSwitch() {
	gp := getg()
	if gp != gp.m.curg || !canPreemptM(gp.m) {
		return
	}
	if cheaprandn(2) == 0 {
		troupeHold(uint32(uintptr(unsafe.Pointer(gp))))
		troupeWait()
	} else if !runqempty(gp.m.p.ptr()) {
		goyield()
	}
}

// troupeFollowFault is called at the start of each step. When the fault begins, every site switches soon again.
func troupeFollowFault() {
	before := troupeInterleaved
	if troupeInterleaved = troupeIsInterleaved(); troupeInterleaved && !before {
		clear(troupeSites[:])
	}
}
