/**
 * The `skip` and `count` of a fault that several hosts share. A message that matches waits until it has its turn, which is
 * its number among those of all hosts. Later messages on its link wait behind it.
 */

/** A message that waits. */
interface WaitingMessage {
  readonly link: string;
  readonly isMatch: boolean;
  readonly resume: (isAffected: boolean) => void;
}

/** The waiting messages of one fault on one host. */
export class SharedCount {
  /** Called within a step when a message needs a turn. */
  onWait: (() => void) | undefined;
  private readonly skip: number;
  private readonly end: number;
  private readonly queue: WaitingMessage[] = [];
  private isOver = false;

  constructor({ skip = 0, count = Number.POSITIVE_INFINITY }: { readonly skip?: number; readonly count?: number }) {
    this.skip = skip;
    this.end = skip + count;
  }

  /** How many messages need a turn. */
  get needed(): number {
    return this.queue.filter(({ isMatch }) => isMatch).length;
  }

  /** Returns whether a message has to wait. One that does not is not affected. */
  mustWait(link: string, isMatch: boolean): boolean {
    return !this.isOver && (isMatch || this.queue.some((one) => one.link === link));
  }

  wait(message: WaitingMessage): void {
    this.queue.push(message);
    if (message.isMatch) this.onWait?.();
  }

  /** Gives the turns from `first` on to the oldest `count` messages that match. */
  grant(first: number, count: number): void {
    const next = first + count;
    this.isOver ||= next >= this.end;
    for (let turn = first; this.queue.length > 0;) {
      const { isMatch, resume } = this.queue[0] as WaitingMessage;
      if (isMatch && turn >= next && !this.isOver) return;
      this.queue.shift();
      resume(isMatch && turn >= this.skip && turn < Math.min(next, this.end));
      if (isMatch) turn++;
    }
  }

  /** Lets all messages pass, now and later. */
  close(): void {
    this.isOver = true;
    this.grant(0, 0);
  }
}
