/** Masks the values of Secrets in what the commands print of a trace. */

import type { TraceRecord } from '../../protocol/trace/records.ts';
import { SecretMask } from '../../trace/secret-mask.ts';
import { TraceReader } from '../../trace/trace-reader.ts';
import { flag } from '../shared/cli-command.ts';

/** The option of each command that prints data of a trace. */
export const secretsArgs = { 'show-secrets': flag('Keeps the values of Secrets, which are masked by default') };

/** The value of that option. */
export interface SecretsArgs {
  readonly 'show-secrets'?: boolean | undefined;
}

/** A block has its strings as they are. One without any of these has no Secret, and need not be decoded. */
const signs = ['Secret', 'secrets', 'credentials'];

/** A mask for some traces. It reads their Secrets when it is first used. */
export class TraceMask {
  readonly #mask: SecretMask | undefined;
  readonly #toMs: number;
  #unread: readonly string[];

  /** Nothing after `toMs`, in ms since the Unix epoch, is going to be printed. */
  constructor(args: SecretsArgs, paths: readonly string[], toMs = Number.POSITIVE_INFINITY) {
    this.#mask = args['show-secrets'] ? undefined : new SecretMask({ isForExport: true });
    this.#unread = paths;
    this.#toMs = toMs;
  }

  /** Learns from a record, such as one of a trace that is still written. */
  handleRecord(record: TraceRecord): void {
    // A trace of inputs has the Secrets only there.
    if (record.what === 'input.entered') this.#mask?.hide(record);
    else this.#mask?.handleRecord(record);
  }

  /** Returns a record, an API object or other plain data without the values. */
  hide<Value>(value: Value): Value {
    if (this.#mask === undefined) return value;
    for (const path of this.#unread) this.#read(path);
    this.#unread = [];
    return this.#mask.hide(value);
  }

  /** Does the same for data that is taken out of its place, so that any text in it may be a value. */
  hideLoose<Value>(value: Value): Value {
    return this.hide({ fields: value }).fields;
  }

  /** Does the same for the data of an actor, whose objects can refer to each other. */
  hideState<Value>(state: Value): Value {
    return this.hide({ what: 'actor.saved', state }).state;
  }

  #read(path: string): void {
    using reader = new TraceReader(path);
    for (const block of reader.index.blocks) {
      const content = block.fromMs <= this.#toMs ? reader.contentOf(block) : undefined;
      if (!signs.some((sign) => content?.includes(sign))) continue;
      for (const record of reader.recordsIn([block])) this.handleRecord(record);
    }
  }
}
