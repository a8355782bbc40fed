/** Joins pictures to an animated WebP file, as its container format says: developers.google.com/speed/webp. */

/** One picture of the animation: a WebP file, which is drawn over the last one at a place. */
export interface AnimationFrame {
  /** Even numbers, in px. */
  readonly x: number;
  readonly y: number;
  readonly width: number;
  readonly height: number;
  readonly webp: Buffer;
  readonly durationMs: number;
}

/** The flags of an animation and of transparency. */
const canvasFlags = 0x12;

/** Returns the file. It plays without end. */
export function animatedWebp(width: number, height: number, frames: readonly AnimationFrame[]): Buffer {
  const canvas = Buffer.concat([Buffer.from([canvasFlags, 0, 0, 0]), uint24(width - 1), uint24(height - 1)]);
  const loop = Buffer.alloc(6);
  const chunks = [chunk('VP8X', canvas), chunk('ANIM', loop), ...frames.map((frame) => chunk('ANMF', frameOf(frame)))];
  return chunk('RIFF', Buffer.concat([Buffer.from('WEBP'), ...chunks]));
}

function frameOf({ x, y, width, height, webp, durationMs }: AnimationFrame): Buffer {
  const place = [x / 2, y / 2, width - 1, height - 1, durationMs].map(uint24);
  return Buffer.concat([...place, Buffer.from([0]), ...imageChunks(webp)]);
}

/** Returns the chunks of a WebP file that have its picture. */
function imageChunks(webp: Buffer): Buffer[] {
  const found: Buffer[] = [];
  for (let at = 12; at < webp.length;) {
    const size = webp.readUInt32LE(at + 4);
    const end = at + 8 + size + (size % 2);
    if (['ALPH', 'VP8 ', 'VP8L'].includes(webp.toString('latin1', at, at + 4))) found.push(webp.subarray(at, end));
    at = end;
  }
  return found;
}

function chunk(name: string, content: Buffer): Buffer {
  const size = Buffer.alloc(4);
  size.writeUInt32LE(content.length);
  return Buffer.concat([Buffer.from(name), size, content, Buffer.alloc(content.length % 2)]);
}

function uint24(value: number): Buffer {
  const bytes = Buffer.alloc(3);
  bytes.writeUIntLE(value, 0, 3);
  return bytes;
}
