/** What servers themselves tell about their failures: a hang, a wait for the CPU, the refusal of a proxy, or an error. */

import type { Cause } from '../../protocol/reasons/cause.ts';
import { presentCauses } from '../../protocol/reasons/cause-words.ts';
import type { RequestNotes } from '../../protocol/trace/request-notes.ts';
import type { ShownPod } from '../snapshot/cluster-change.ts';
import { isPodOf } from '../snapshot/service-calls.ts';

/** For how long a note explains failures, in ms. */
const validMs = 6_000;

/** The last cause in each container. */
export class ServerCauses {
  readonly #podOf: (container: string) => ShownPod | undefined;
  readonly #known = new Map<string, { readonly cause: Cause; readonly untilMs: number }>();

  constructor(podOf: (container: string) => ShownPod | undefined) {
    this.#podOf = podOf;
  }

  /** Handles a log line. These are the notes that `troupe trace why` reads. */
  handleLine(container: string, text: string, fields: unknown, atMs: number): void {
    if (text === 'cpu delayed') {
      const { code } = fields as RequestNotes[typeof text];
      this.#add(container, atMs + validMs, ({ name, node }) =>
        presentCauses.bottleneck(code, code === 'node-cpu' ? node : name),
      );
    } else if (text === 'request not passed on') {
      const { why } = fields as RequestNotes[typeof text];
      this.#add(container, atMs + validMs, ({ name }) => presentCauses.notPassedOn(name, why));
    }
  }

  /** Handles a response with a server error. A proxy's note says more. */
  handleError(container: string, status: number, atMs: number): void {
    if (this.#known.get(container)?.cause.code !== 'proxy')
      this.#add(container, atMs + validMs, ({ name }) => presentCauses.httpError(name, status));
  }

  handleMessage(container: string, type: string): void {
    if (type === 'container.hang') this.#add(container, Infinity, ({ name }) => presentCauses.hung(name));
    else if (type === 'container.resume') this.forget(container);
  }

  forget(container: string): void {
    this.#known.delete(container);
  }

  /** Returns the cause in a pod of a Service. */
  find(service: string, atMs: number): Cause | undefined {
    for (const [container, { cause, untilMs }] of this.#known) {
      const pod = this.#podOf(container);
      if (pod === undefined || untilMs < atMs) this.forget(container);
      else if (pod.health === 'ready' && isPodOf(service, pod)) return cause;
    }
    return undefined;
  }

  #add(container: string, untilMs: number, causeIn: (pod: ShownPod) => Cause): void {
    const pod = this.#podOf(container);
    if (pod && untilMs >= (this.#known.get(container)?.untilMs ?? 0))
      this.#known.set(container, { cause: causeIn(pod), untilMs });
  }
}
