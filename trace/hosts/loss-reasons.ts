/** The reasons that a trace gives for missing records. Readers compare the words, so they never change. */

/** By their names in the code. */
export const lossReasons = {
  dropped: 'the host could not store them in NATS',
  discarded: 'NATS stored them, but no longer had them when they were read',
  notStored: 'NATS has not stored them, or has discarded them',
  damaged: 'a block arrived corrupted',
  unread: 'they could not be read from NATS in time; troupe trace record --since fetches what NATS has stored',
  gone: 'the host stopped or was cut off before NATS had its last records',
  killed: 'the host was killed or crashed here',
  dead: 'the host had been killed or had crashed before the trace begins',
  silent: 'the host never confirmed that it was recording',
  paused: 'the host did not record for a while, since no recorder asked it to',
} as const;
