/**
 * What each server does without faults, and so what it owes. A server that serves a kind of call side by side with another
 * owes it for every key. Where one server serves at a time, as a leader does, any one is enough.
 */

import type { CallTarget } from '../../../protocol/client-events.ts';

export class Roles {
  private readonly shared = new Set<string>();
  private readonly served = new Set<string>();
  /** Only before the first fault. */
  private readonly refused = new Set<string>();

  noteShared(target: CallTarget): void {
    this.shared.add(rowName(target));
  }

  noteServed(target: CallTarget): void {
    this.served.add(cellName(target));
  }

  noteRefused(target: CallTarget): void {
    this.refused.add(cellName(target));
  }

  isShared(target: Omit<CallTarget, 'key'>): boolean {
    return this.shared.has(rowName(target));
  }

  isSharedByAll(name: string, servers: Iterable<string>): boolean {
    return [...servers].every((server) => this.isShared({ name, server }));
  }

  hasServed(target: CallTarget): boolean {
    return this.served.has(cellName(target));
  }

  hasRefused(target: CallTarget): boolean {
    return this.refused.has(cellName(target));
  }
}

/** The roles in a run, and in the same story without its steps, which is played only if they leave a question open. */
export class Duties {
  readonly #own: Roles;
  readonly #playCalm: () => Roles | undefined;

  constructor(own: Roles, playCalm: () => Roles | undefined) {
    this.#own = own;
    this.#playCalm = playCalm;
  }

  /** Returns whether a server serves a kind of call side by side with another. */
  isShared(target: Omit<CallTarget, 'key'>): boolean {
    return this.#isKnown((roles) => roles.isShared(target));
  }

  /** Returns whether a server itself has to serve a call. It does not owe a key that it has only ever refused. */
  isOwed(target: CallTarget): boolean {
    if (!this.isShared(target)) return false;
    return this.#isKnown((roles) => roles.hasServed(target)) || !this.#isKnown((roles) => roles.hasRefused(target));
  }

  #isKnown(isShown: (roles: Roles) => boolean): boolean {
    if (isShown(this.#own)) return true;
    const calm = this.#playCalm();
    return calm !== undefined && isShown(calm);
  }
}

function rowName({ name, server }: Omit<CallTarget, 'key'>): string {
  return `${name} ${server}`;
}

function cellName({ name, key, server }: CallTarget): string {
  return `${name} ${key} ${server}`;
}
