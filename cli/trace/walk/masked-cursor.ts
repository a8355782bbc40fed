/** The cursor of a walk in a terminal, with the mask for all that it prints. */

import { TraceCursor } from '../../../replay/walk/trace-cursor.ts';
import type { TraceHeader } from '../../../trace/format/header.ts';
import type { TraceReader } from '../../../trace/trace-reader.ts';
import { type SecretsArgs, TraceMask } from '../secrets.ts';

/** A cursor that knows the Secrets of its trace. */
export class MaskedCursor extends TraceCursor {
  readonly mask: TraceMask;

  constructor(reader: TraceReader, header: TraceHeader, args: SecretsArgs) {
    super(reader, header);
    this.mask = new TraceMask(args, [reader.path]);
  }
}
