/**
 * Opens traces, and refuses the earliest of format 3. Its layout changed twice without a new number: first the header,
 * then the references to objects that come again, which counted from the beginning of the block before.
 */

import { describeCode } from '../engine/process/code-version.ts';
import { BlockScan } from './block-scan.ts';
import { readRecords } from './format/block-reader.ts';
import { decodeHeader } from './format/header-block.ts';
import { oldestVersion } from './format/layout.ts';
import { checkPreamble, preambleBytes } from './format/preamble.ts';
import { TraceError } from './format/trace-error.ts';
import { ValueReader } from './format/value-reader.ts';
import { largeMin, lastMax } from './format/written-objects.ts';
import { RandomAccessFile } from './random-access-file.ts';

/** How many blocks are looked at. The first ones of a recording may have no messages. */
const blocksMax = 16;
/** After so many references of today's layout, a trace is of today's. Of the earlier ones, nine of ten differ. */
const referencesMax = 100;

/** Looks into a trace of format 3. @throws TraceError for one of an earlier layout, which would be read wrongly */
function refuseEarlyLayouts(path: string, file: RandomAccessFile): void {
  const scan = new BlockScan(file);
  let writer = '';
  for (let i = 0; i < blocksMax; i++) {
    const result = scan.next();
    if (result === undefined) return;
    if (result.block === undefined) continue;
    const { block, content } = result;
    const header = block.kind === 'header' ? orUndefined(() => decodeHeader(content)) : undefined;
    if (header !== undefined) writer = `: ${describeCode({ version: header.version, fingerprint: header.code })}`;
    const isEarly = block.kind === 'header' ? header === undefined : hasEarlyReferences(content);
    if (isEarly === false && block.kind === 'records') return;
    if (isEarly !== true) continue;
    const what = 'is a trace in an early layout of format 3, from 20 December 2026';
    throw new TraceError(path, what, `use the version of Troupe that wrote it${writer}`);
  }
}

/** Returns whether a block has the references of an earlier layout; undefined where it has too few to tell. */
function hasEarlyReferences(content: Buffer): boolean | undefined {
  const probes: ReferenceProbe[] = [];
  class Probe extends ReferenceProbe {
    constructor(...parts: ConstructorParameters<typeof ValueReader>) {
      super(...parts);
      probes.push(this);
    }
  }
  return orUndefined(() => {
    for (const _ of readRecords(content, Probe)) {
      const [probe] = probes;
      if (probe?.isEarly) return true;
      if (probe !== undefined && probe.references >= referencesMax) return false;
      probe?.beginRecord();
    }
    return undefined;
  });
}

/**
 * Reads values, and notices references that today's writer does not make: to a small object of another record that is no
 * more among the last ones (written-objects.ts).
 */
class ReferenceProbe extends ValueReader {
  isEarly = false;
  /** How many references to objects of other records there were. */
  references = 0;
  /** The sizes of the objects in bytes, by their position. */
  readonly #sizes: number[] = [];
  #recordStart = 0;

  beginRecord(): void {
    this.#recordStart = this.seen.length;
  }

  protected override structure(kind: number): unknown {
    const place = this.seen.length;
    const start = this.at - 1;
    const value = super.structure(kind);
    if (this.seen.length > place) this.#sizes[place] = this.at - start;
    return value;
  }

  protected override distance(): number {
    const ago = super.distance();
    const place = this.seen.length - ago;
    if (place >= this.#recordStart) return ago;
    this.references++;
    this.isEarly ||= ago > lastMax && (this.#sizes[place] ?? largeMin) < largeMin;
    return ago;
  }
}

function orUndefined<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch {
    return undefined;
  }
}

/** Opens the file of a trace. @throws TraceError where it is not a trace, or has another format */
export function openTrace(path: string): RandomAccessFile {
  let file: RandomAccessFile | undefined;
  try {
    file = new RandomAccessFile(path);
    const version = checkPreamble(path, file.read(0, preambleBytes));
    if (version === oldestVersion) refuseEarlyLayouts(path, file);
    return file;
  } catch (error) {
    file?.close();
    if (error instanceof TraceError) throw error;
    const { code, message } = error as NodeJS.ErrnoException;
    const what = code === 'ENOENT' ? 'does not exist' : `cannot be read: ${message}`;
    throw new TraceError(path, what, 'pass a file written by --record or troupe trace record');
  }
}
