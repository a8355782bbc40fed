/** Counts the messages that the conditions of a story ask about. */

import type { Engine } from '../../engine/engine.ts';
import type { Message } from '../../protocol/message.ts';
import type { MessagesCondition } from '../format/condition-fields.ts';
import { StoryError } from './story-error.ts';

/** Returns whether a message that is about to arrive at `receiver` is selected. */
export type MessageTest = (message: Message, receiver: string) => boolean;

/** The counter of one condition. */
interface CountedMessages {
  readonly isMeant: MessageTest;
  count: number;
}

/** Counts messages for all conditions of a run. */
export class MessageCounter {
  readonly #counters = new Map<MessagesCondition, CountedMessages>();

  /** Starts to count messages for a condition. Without any, nothing is recorded. */
  listen(engine: Engine, condition: MessagesCondition, isMeant: MessageTest): void {
    if (this.#counters.size === 0)
      engine.record({ delivered: (message, receiver) => this.#countMessage(message, receiver) });
    this.#counters.set(condition, { isMeant, count: 0 });
  }

  /** Returns how many messages a condition has matched. @throws StoryError where they were not counted */
  countOf(condition: MessagesCondition): number {
    const counted = this.#counters.get(condition);
    if (counted === undefined) throw new StoryError('messages must be counted from the start of the run, but were not');
    return counted.count;
  }

  #countMessage(message: Message, receiver: string): void {
    for (const one of this.#counters.values()) if (one.isMeant(message, receiver)) one.count++;
  }
}
