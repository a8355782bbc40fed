/** The HTTP server measures `headersTimeout` and `requestTimeout` in native code, by the real clock. */

import type { Internal } from '../internals.ts';
import { clock } from '../loop.ts';
import { withTicks } from '../native-callbacks.ts';

/** Replaces parts of the binding `http_parser`. */
export function httpParserCalls({ ConnectionsList, HTTPParser }: Internal): object {
  const { initialize } = HTTPParser.prototype;
  let count = 0;
  HTTPParser.prototype.initialize = function (this: Internal, ...args: unknown[]) {
    if (this.number === undefined)
      for (const key of [HTTPParser.kOnBody, HTTPParser.kOnMessageComplete]) this[key] = withTicks(this[key]);
    this.number = ++count;
    this.beganMs = clock.read();
    this[HTTPParser.kOnMessageBegin] = () => {
      this.beganMs = clock.read();
    };
    return initialize.apply(this, args);
  };
  const lists = ConnectionsList.prototype;
  // They are sorted by real times and addresses.
  for (const name of ['all', 'idle', 'active']) {
    const list = lists[name];
    lists[name] = function (this: unknown) {
      return list.call(this).sort((a: Internal, b: Internal) => a.number - b.number);
    };
  }
  lists.expired = function (this: Internal, headersMs: number, requestMs: number) {
    const nowMs = clock.read();
    return this.active().filter((parser: Internal) => {
      const limitMs = parser.incoming?.complete === false ? requestMs : headersMs || requestMs;
      if (limitMs === 0 || nowMs - parser.beganMs <= limitMs) return false;
      parser.beganMs = Number.POSITIVE_INFINITY;
      return true;
    });
  };
  return {};
}
