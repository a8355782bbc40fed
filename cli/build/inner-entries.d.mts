/** The types of `inner-entries.mjs`. */

export const innerEntries: readonly string[];
