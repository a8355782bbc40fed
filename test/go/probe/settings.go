package main

import (
	"crypto/md5"
	"os"
	"runtime"
	"runtime/debug"
	"runtime/metrics"
)

func settings([]string) {
	sample := []metrics.Sample{{Name: "/sched/gomaxprocs:threads"}}
	metrics.Read(sample)
	say("variable", os.Getenv("GOMAXPROCS"), "procs", runtime.GOMAXPROCS(0), sample[0].Value.Uint64(), "of", runtime.NumCPU())
	runtime.GOMAXPROCS(7)
	runtime.GC()
	set := runtime.GOMAXPROCS(0)
	runtime.SetDefaultGOMAXPROCS()
	say("set", set, "default", runtime.GOMAXPROCS(0))
	say("gc", debug.SetGCPercent(100), debug.SetMemoryLimit(-1)>>20, len(md5.Sum(nil)))
}

// litter keeps 40 MiB alive, and makes ten times as much garbage.
func litter([]string) {
	live := make([][]byte, 640)
	for i := range 10 * len(live) {
		live[i%len(live)] = make([]byte, 64<<10)
	}
	say("done")
}
