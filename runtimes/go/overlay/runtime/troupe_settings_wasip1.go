// The settings of the runtime. A program reads those that it would have on Linux, although it has one thread.

package runtime

import "internal/strconv"

// troupeCores returns the number of the node's CPUs.
//
//go:wasmimport troupe cores
func troupeCores() int32

// TroupeCPULimit returns the container's limit in thousandths of a CPU, or 0 if it has none.
//
//go:wasmimport troupe cpuLimit
func TroupeCPULimit() int32

// troupeSoftLimit returns the memory limit that the collector works with, for the one that the program has set.
//
//go:wasmimport troupe softLimit
func troupeSoftLimit(limit int64) int64

var (
	// troupeProcs is the GOMAXPROCS that the variable or the program has set, or 0.
	troupeProcs int
	// troupeLimit has the last answer of troupeSoftLimit, since the allocator asks very often.
	troupeLimit struct{ set, used int64 }
)

// troupeTakeProcs notes the variable GOMAXPROCS, and hides it from the scheduler, which would start threads.
func troupeTakeProcs() string {
	if n, err := strconv.ParseInt(gogetenv("GOMAXPROCS"), 10, 32); err == nil && n > 0 {
		troupeProcs = int(n)
	}
	return ""
}

func NumCPU() int { return int(troupeCores()) }

func GOMAXPROCS(n int) int {
	before := troupeProcs
	if before == 0 {
		before = NumCPU()
		// As adjustCgroupGOMAXPROCS in cgroup_linux.go.
		if limit := int(TroupeCPULimit()); limit > 0 && debug.containermaxprocs > 0 {
			before = min(before, max(2, (limit+999)/1000))
		}
	}
	if n > 0 {
		troupeProcs = n
	}
	return before
}

func SetDefaultGOMAXPROCS() { troupeProcs = 0 }

func troupeMemoryLimit(set int64) int64 {
	if set != troupeLimit.set {
		troupeLimit.set, troupeLimit.used = set, troupeSoftLimit(set)
	}
	return troupeLimit.used
}

// crash ends a program with GOTRACEBACK=crash. The first process of a container cannot die of SIGABRT, so Go exits with 2.
func crash() { exit(2) }
