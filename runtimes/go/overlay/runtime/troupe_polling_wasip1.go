// A goroutine that polls the clock. Computing takes no virtual time, so such a loop has to sleep for time to pass.

package runtime

const (
	// troupeFreeReadings is how often a goroutine can read the clock without blocking, before it counts as polling.
	troupeFreeReadings = 100_000
	// From then on it sleeps after so many readings.
	troupeReadingsPerSleep = 100
	// Each sleep lasts 1 ms. After so many of them they grow with the time that has passed, so a long wait stays cheap.
	troupeShortSleeps = 30_000
)

// troupePolling is a part of each goroutine. It begins anew when the goroutine blocks.
type troupePolling struct {
	readings uint32
	sleptNs  int64
}

// TroupeReadClock is called before the program reads the clock, or looks whether a timer is due.
func TroupeReadClock() {
	gp := getg()
	if gp.troupe.readings++; gp.troupe.readings >= troupeFreeReadings && gp == gp.m.curg && canPreemptM(gp.m) {
		troupeSleepInLoop(gp)
	}
}

func troupeSleepInLoop(gp *g) {
	sleptNs := gp.troupe.sleptNs
	if sleptNs == 0 {
		TroupeOmit("the speed of a goroutine that reads the clock 100,000 times without blocking")
	}
	ns := max(1e6, sleptNs/troupeShortSleeps)
	timeSleep(ns)
	gp.troupe = troupePolling{readings: troupeFreeReadings - troupeReadingsPerSleep, sleptNs: sleptNs + ns}
}

// troupeNoteBlocking is called when a goroutine parks. Waits for the collector or in a system call do not end its loop.
func troupeNoteBlocking(gp *g, reason waitReason) {
	switch reason {
	case waitReasonSleep, waitReasonIOWait, waitReasonSelect, waitReasonChanReceive, waitReasonChanSend,
		waitReasonSyncCondWait, waitReasonSyncWaitGroupWait:
		gp.troupe = troupePolling{}
	}
}
