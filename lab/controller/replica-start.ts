/** Tells whether a process of a controller has started to work. */

/** Why a controller does not count as started. */
export const noRequest = 'since it was started, the controller has asked the API server for no object except Leases';

/** What a process has asked the API server since it was started. Leases do not count. */
export class ReplicaStart {
  /** The resources that it has listed or watched. */
  private readonly listed = new Set<string>();
  private firstRequestMs: number | undefined;

  /** Whether it has listed or watched anything. */
  get hasListed(): boolean {
    return this.listed.size > 0;
  }

  /** Notes any request. Returns whether it is the first. */
  noteRequest(nowMs: number): boolean {
    const isFirst = this.firstRequestMs === undefined;
    this.firstRequestMs ??= nowMs;
    return isFirst;
  }

  /** Notes a list or a watch. Returns whether it is the first of its resource. */
  noteList(resource: string): boolean {
    const isFirst = !this.listed.has(resource);
    this.listed.add(resource);
    return isFirst;
  }

  /**
   * One with informers has started when it fills them. One that only gets and writes has started with its first request,
   * once it has had `graceMs` to list something.
   */
  hasStarted(nowMs: number, graceMs: number): boolean {
    return this.hasListed || nowMs - (this.firstRequestMs ?? Number.POSITIVE_INFINITY) >= graceMs;
  }
}
