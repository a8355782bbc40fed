// The runtime hears of the program's timers, which the search's faults outlast, and of its readings of the clock.

package time

import "runtime"

func troupeReadClock() { runtime.TroupeReadClock() }

func when(d Duration) int64 {
	runtime.TroupeNoteTimer(int64(d))
	return goWhen(d)
}
