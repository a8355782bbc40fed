/**
 * The context of a trace on its way to other hosts, so that a trace goes on there. It travels with the options of a
 * message. A host that does not trace ignores it.
 */

import type { Transport } from '../../engine/core/transport.ts';
import type { SendOptions, WireMessage } from '../../protocol/message.ts';

/** Writes and reads the context of messages, in a form that only the tracer knows. */
export interface TracePropagation {
  /** Returns the context of a message that leaves this host; undefined if it is not traced. */
  inject(message: WireMessage): string | undefined;
  /** Handles the context of a message that has arrived from another host. */
  extract(message: WireMessage, context: string): void;
}

type TracedOptions = SendOptions & { readonly trace?: unknown };

/** Returns a transport that adds the context to the messages it sends. */
export function traceTransport(transport: Transport, propagation: TracePropagation): Transport {
  return {
    isLocal: (address) => transport.isLocal(address),
    machineOf: (address) => transport.machineOf(address),
    addMachine: (machine) => transport.addMachine?.(machine),
    removeMachine: (machine) => transport.removeMachine?.(machine),
    subscribe: (subject, isQueue) => transport.subscribe(subject, isQueue),
    unsubscribe: (subject) => transport.unsubscribe(subject),
    send: (message) => {
      const trace = propagation.inject(message);
      if (trace === undefined) transport.send(message);
      else transport.send({ ...message, options: { ...message.options, trace } as TracedOptions });
    },
  };
}

/** Reads the contexts of messages that have arrived, and returns the messages without them. */
export function extractTraces(messages: readonly WireMessage[], propagation: TracePropagation): readonly WireMessage[] {
  return messages.map((message) => {
    const { trace, ...options } = (message.options ?? {}) as TracedOptions;
    if (typeof trace !== 'string') return message;
    propagation.extract(message, trace);
    return { ...message, options: Object.keys(options).length === 0 ? undefined : options };
  });
}
