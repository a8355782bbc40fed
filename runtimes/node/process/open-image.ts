/** The image of a program, as the engine reads it. */

import { openSync, readSync } from 'node:fs';
import { SourceMap } from 'node:module';
import { Image } from '../image/image-format.ts';

export class OpenImage extends Image {
  /** The name of its program. */
  readonly name: string;
  /** It stays open, so the cache may drop the file. */
  readonly descriptor: number;

  constructor(name: string, file: string) {
    const descriptor = openSync(file, 'r');
    super(
      (into, at) => readSync(descriptor, into, 0, into.length, at),
      () => SourceMap,
    );
    this.name = name;
    this.descriptor = descriptor;
  }
}
