/**
 * Makes the loops of a Go binary count their rounds, so that the host can stop one that never blocks at the same place
 * in every run. Go compiles each function to one `loop` at its start, which every call and backward jump passes.
 */

import { jumpDirectly } from './direct-jumps.ts';
import { Reader } from './reader.ts';
import { editSections, encode, readImports, sections, withExportedGlobals } from './sections.ts';

/** The globals of Go's linker that the host reads, and the counter that is added after them. */
const globals = { sp: 0, g: 2, rounds: 8 } as const;
/** The number that Go gives the first function in its program counters. */
const firstFunction = 0x1000;
/** `global.get SP, local.set 1`, and then `loop`, alone or within a `block`. */
const loopStarts = [
  [0x23, 0, 0x21, 1, 0x03, 0x40],
  [0x23, 0, 0x21, 1, 0x02, 0x40, 0x03, 0x40],
];

/** Returns the binary that Troupe runs, from the output of Go's linker, which it changes. @throws Error if that has another form */
export function meterLoops(linked: Uint8Array): Uint8Array {
  let tick = -1;
  return editSections(linked, (id, section) => {
    if (id === sections.import) tick = readImports(section).findIndex(({ name }) => name === 'troupe.tick');
    else if (id === sections.global) return withCounter(section);
    else if (id === sections.export) return withExportedGlobals(section, globals);
    else if (id === sections.code) return withTicks(section, tick);
    return undefined;
  });
}

function withCounter(reader: Reader): Uint8Array {
  if (reader.number() !== globals.rounds) throw new Error("Go's linker has other registers than expected");
  return Uint8Array.of(globals.rounds + 1, ...reader.rest(), 0x7f, 1, 0x41, 0, 0x0b);
}

function withTicks(reader: Reader, tick: number): Uint8Array {
  if (tick < 0) throw new Error('the binary does not import the package troupe');
  const count = reader.number();
  const parts: Uint8Array[] = [Uint8Array.from(encode(count))];
  let meteredCount = 0;
  for (let i = 0; i < count; i++) {
    const body = new Reader(reader.sized());
    for (let groups = body.number(); groups > 0; groups--) {
      body.number();
      body.at++;
    }
    const start = loopStarts.find((codes) => codes.every((code, k) => body.bytes[body.at + k] === code));
    const added = start === undefined ? [] : tickCode(firstFunction + i, tick);
    const end = body.at + (start?.length ?? 0);
    if (start !== undefined) jumpDirectly(body.bytes.subarray(end));
    const head = [...encode(body.bytes.length + added.length), ...body.bytes.subarray(0, end), ...added];
    parts.push(Uint8Array.from(head), body.bytes.subarray(end));
    if (start !== undefined) meteredCount++;
  }
  if (meteredCount < count / 2) throw new Error("Go's functions begin in another way than expected");
  return Buffer.concat(parts);
}

/** `if (rounds === 0) rounds = tick(block, function); rounds -= 1` */
function tickCode(number: number, tick: number): number[] {
  const get = [0x23, globals.rounds];
  const set = [0x24, globals.rounds];
  const call = [0x20, 0, 0x41, ...encode(number), 0x10, ...encode(tick)];
  return [...get, 0x45, 0x04, 0x40, ...call, ...set, 0x0b, ...get, 0x41, 1, 0x6b, ...set];
}
