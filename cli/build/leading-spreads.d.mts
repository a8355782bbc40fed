/** The types of `leading-spreads.mjs`, which has to run before any TypeScript is compiled. */

export function withoutLeadingSpreads(code: string): string;
