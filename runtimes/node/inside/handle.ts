/** What all handles of libuv have: they keep the process alive unless they are unreferenced, and they close in a later phase. */

import type { Internal } from './internals.ts';
import { afterClose, type Holder, holders, inContext } from './loop.ts';

/** Returns the class of a handle. Those that Node's native code works with extend one of its classes. */
export function handleOver(Base: new () => object) {
  return class extends Base implements Holder {
    isReferenced = true;
    isClosed = false;

    /** From now on it may keep the process alive. */
    hold(): void {
      holders.add(this);
    }
    isActive(): boolean {
      return this.isReferenced;
    }
    ref(): void {
      this.isReferenced = true;
    }
    unref(): void {
      this.isReferenced = false;
    }
    hasRef(): boolean {
      return this.isReferenced;
    }
    close(done?: (this: Internal) => void): void {
      this.isClosed = true;
      holders.delete(this);
      afterClose(inContext(() => done?.call(this)));
    }
  };
}

export const Handle = handleOver(
  class {
    getAsyncId(): number {
      return -1;
    }
  },
);
