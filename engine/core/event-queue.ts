/** The queue of all future events, in one total order: (time, the sender's key, the sender's own count). */

/** The sender of an event. Its key is a hash of its address, so the order depends neither on hosts nor on insertion. */
export interface EventOrigin {
  readonly key: number;
  readonly address: string;
}

/** µs per bucket: longer than a message travels, shorter than nearly every timer. */
const bucketUs = 65_536;

/**
 * The places of what a slot holds, in the list of numbers and in that of objects. They are side by side: the slot of a
 * timer has left the processor's caches when it is due.
 */
const timeAt = 0;
const countAt = 1;
/** Its index in its bucket; -1 when it is in the heap. */
const indexAt = 2;
const eventAt = 0;
const receiverAt = 1;
const senderAt = 2;
const slotLength = 3;

/**
 * A priority queue in two parts: events that are due soon are in a 4-ary heap, the others unsorted in buckets by time.
 *
 * A bucket is moved into the heap when its time comes. So a hundred thousand waiting timers do not slow down messages,
 * and cancelling one of them only removes an unsorted element. Events are stored in slots of two arrays. The
 * start of the slot is the event's handle, which is valid until the event is taken or cancelled.
 */
export class EventQueue<Event extends object, Receiver> {
  /** µs of the event that was taken last. */
  time = 0;
  event: Event | undefined;
  receiver: Receiver | undefined;

  /** All times below are earlier by this, so that postponing costs nothing. */
  private postponedUs = 0;
  private numbers = new Float64Array(1024 * slotLength);
  private readonly objects: (Event | Receiver | EventOrigin | undefined)[] = [];
  private free: number[] = [];
  private waitingCount = 0;

  private heapTime = new Float64Array(1024);
  private heapSlot = new Int32Array(1024);
  private heapSize = 0;
  /** µs; all events before it are in the heap. */
  private nearEnd = bucketUs;

  private buckets = new Map<number, number[]>();
  /** The numbers of the buckets, as a binary heap. */
  private order: number[] = [];
  private spare: number[][] = [];

  /** How many events are waiting, without cancelled ones. */
  get size(): number {
    return this.waitingCount;
  }

  /** Adds an event and returns its handle. `count` must differ between two events of one sender at one time. */
  push(timeUs: number, sender: EventOrigin, count: number, event: Event, receiver: Receiver): number {
    const slot = this.#takeSlot();
    const time = timeUs - this.postponedUs;
    this.numbers[slot + timeAt] = time;
    this.numbers[slot + countAt] = count;
    this.objects[slot + senderAt] = sender;
    this.objects[slot + eventAt] = event;
    this.objects[slot + receiverAt] = receiver;
    this.waitingCount++;
    if (time < this.nearEnd) this.#pushHeap(time, slot);
    else this.#pushBucket(time, slot);
    return slot;
  }

  /** Removes an event before its time. Its handle must still be valid. */
  cancel(slot: number): void {
    this.waitingCount--;
    this.objects[slot + eventAt] = undefined;
    const index = this.numbers[slot + indexAt] as number;
    if (index < 0) return; // It leaves the heap when it comes to the top.
    const bucket = this.buckets.get(Math.floor((this.numbers[slot + timeAt] as number) / bucketUs)) as number[];
    const last = bucket.pop() as number;
    if (last !== slot) {
      bucket[index] = last;
      this.numbers[last + indexAt] = index;
    }
    this.#freeSlot(slot);
  }

  /** Returns the time of a waiting event, by its handle. */
  timeOf(slot: number): number {
    return (this.numbers[slot + timeAt] as number) + this.postponedUs;
  }

  /** Returns the time of the next event; Infinity when there is none. */
  nextTime(): number {
    for (;;) {
      if (this.heapSize === 0 && !this.#fillHeap()) return Number.POSITIVE_INFINITY;
      if (this.heapSize === 0) continue;
      if (this.objects[(this.heapSlot[0] as number) + eventAt] !== undefined)
        return (this.heapTime[0] as number) + this.postponedUs;
      this.#freeSlot(this.#popHeap());
    }
  }

  /** Returns the next event and its receiver without removing it; undefined when there is none. */
  peek(): { event: Event; receiver: Receiver } | undefined {
    if (this.nextTime() === Number.POSITIVE_INFINITY) return undefined;
    const slot = this.heapSlot[0] as number;
    return { event: this.objects[slot + eventAt] as Event, receiver: this.objects[slot + receiverAt] as Receiver };
  }

  /** Takes the next event and sets `time`, `event` and `receiver`. Returns false when there is none. */
  pop(): boolean {
    if (this.nextTime() === Number.POSITIVE_INFINITY) return false;
    const slot = this.#popHeap();
    this.time = this.timeOf(slot);
    this.event = this.objects[slot + eventAt] as Event;
    this.receiver = this.objects[slot + receiverAt] as Receiver;
    this.waitingCount--;
    this.#freeSlot(slot);
    return true;
  }

  /** Calls a function with every waiting event, in no particular order. */
  visit(visitor: (timeUs: number, event: Event, receiver: Receiver) => void): void {
    for (let slot = 0; slot < this.objects.length; slot += slotLength) {
      const event = this.objects[slot + eventAt] as Event | undefined;
      if (event !== undefined) visitor(this.timeOf(slot), event, this.objects[slot + receiverAt] as Receiver);
    }
  }

  /** Moves all events to a later time. Their order and their handles stay. */
  postpone(us: number): void {
    this.postponedUs += us;
  }

  #takeSlot(): number {
    const free = this.free.pop();
    if (free !== undefined) return free;
    const slot = this.objects.length;
    if (slot === this.numbers.length) this.numbers = copyInto(this.numbers, new Float64Array(slot * 2));
    this.objects.push(undefined, undefined, undefined);
    return slot;
  }

  #freeSlot(slot: number): void {
    this.objects[slot + eventAt] = undefined;
    this.objects[slot + receiverAt] = undefined;
    this.objects[slot + senderAt] = undefined;
    this.free.push(slot);
  }

  #before(aTime: number, a: number, bTime: number, b: number): boolean {
    if (aTime !== bTime) return aTime < bTime;
    const aSender = this.objects[a + senderAt] as EventOrigin;
    const bSender = this.objects[b + senderAt] as EventOrigin;
    if (aSender !== bSender) {
      if (aSender.key !== bSender.key) return aSender.key < bSender.key;
      if (aSender.address !== bSender.address) return aSender.address < bSender.address;
    }
    return (this.numbers[a + countAt] as number) < (this.numbers[b + countAt] as number);
  }

  #pushHeap(time: number, slot: number): void {
    if (this.heapSize === this.heapTime.length) {
      this.heapTime = copyInto(this.heapTime, new Float64Array(this.heapSize * 2));
      this.heapSlot = copyInto(this.heapSlot, new Int32Array(this.heapSize * 2));
    }
    const heapTime = this.heapTime;
    const heapSlot = this.heapSlot;
    this.numbers[slot + indexAt] = -1;
    let at = this.heapSize++;
    while (at > 0) {
      const up = (at - 1) >> 2;
      const upTime = heapTime[up] as number;
      const upSlot = heapSlot[up] as number;
      if (!this.#before(time, slot, upTime, upSlot)) break;
      heapTime[at] = upTime;
      heapSlot[at] = upSlot;
      at = up;
    }
    heapTime[at] = time;
    heapSlot[at] = slot;
  }

  #popHeap(): number {
    const heapTime = this.heapTime;
    const heapSlot = this.heapSlot;
    const top = heapSlot[0] as number;
    const size = --this.heapSize;
    if (size === 0) return top;
    const time = heapTime[size] as number;
    const slot = heapSlot[size] as number;
    let at = 0;
    for (;;) {
      const first = at * 4 + 1;
      if (first >= size) break;
      const end = Math.min(first + 4, size);
      let least = first;
      let leastTime = heapTime[first] as number;
      let leastSlot = heapSlot[first] as number;
      for (let i = first + 1; i < end; i++) {
        const iTime = heapTime[i] as number;
        const iSlot = heapSlot[i] as number;
        if (!this.#before(iTime, iSlot, leastTime, leastSlot)) continue;
        least = i;
        leastTime = iTime;
        leastSlot = iSlot;
      }
      if (!this.#before(leastTime, leastSlot, time, slot)) break;
      heapTime[at] = leastTime;
      heapSlot[at] = leastSlot;
      at = least;
    }
    heapTime[at] = time;
    heapSlot[at] = slot;
    return top;
  }

  #pushBucket(time: number, slot: number): void {
    const number = Math.floor(time / bucketUs);
    let bucket = this.buckets.get(number);
    if (bucket === undefined) {
      bucket = this.spare.pop() ?? [];
      this.buckets.set(number, bucket);
      pushMinHeap(this.order, number);
    }
    this.numbers[slot + indexAt] = bucket.length;
    bucket.push(slot);
  }

  /** Moves the earliest bucket into the heap. Returns false when there is none. */
  #fillHeap(): boolean {
    const number = popMinHeap(this.order);
    if (number === undefined) return false;
    const bucket = this.buckets.get(number) as number[];
    this.buckets.delete(number);
    this.nearEnd = (number + 1) * bucketUs;
    for (const slot of bucket) this.#pushHeap(this.numbers[slot + timeAt] as number, slot);
    if (bucket.length < 4096 && this.spare.length < 64) {
      bucket.length = 0;
      this.spare.push(bucket);
    }
    return true;
  }
}

function copyInto<Numbers extends Float64Array | Int32Array>(from: Numbers, to: Numbers): Numbers {
  to.set(from);
  return to;
}

function pushMinHeap(heap: number[], value: number): void {
  let at = heap.length;
  heap.push(value);
  while (at > 0) {
    const up = (at - 1) >> 1;
    const upValue = heap[up] as number;
    if (upValue <= value) break;
    heap[at] = upValue;
    at = up;
  }
  heap[at] = value;
}

function popMinHeap(heap: number[]): number | undefined {
  const top = heap[0];
  const value = heap.pop();
  if (value === undefined || heap.length === 0) return top;
  let at = 0;
  for (;;) {
    let down = at * 2 + 1;
    if (down >= heap.length) break;
    if (down + 1 < heap.length && (heap[down + 1] as number) < (heap[down] as number)) down++;
    if ((heap[down] as number) >= value) break;
    heap[at] = heap[down] as number;
    at = down;
  }
  heap[at] = value;
  return top;
}
