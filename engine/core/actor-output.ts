/** The observable outputs of an actor, in the terms of a trace. */

import type { LogLevel } from '../../protocol/actor.ts';
import type { Evidence } from '../../protocol/evidence.ts';
import type { StateValue } from '../statechart/chart.ts';
import type { EnvelopeRole } from './envelope.ts';

/** One output of an actor. */
export type ActorOutput =
  | SentMessage
  | {
      readonly what: 'actor.spawned';
      readonly address: string;
      readonly kind: string;
      readonly isDetached: boolean;
      readonly input: unknown;
    }
  /** It stopped itself or another actor, has reached its final state (`done`), or has failed (`crashed`). */
  | {
      readonly what: 'actor.ended';
      readonly address: string;
      readonly reason: 'stopped' | 'done' | 'crashed';
      readonly error: string | undefined;
    }
  | {
      readonly what: 'line.logged';
      readonly level: LogLevel;
      readonly message: string;
      readonly fields: Record<string, unknown> | undefined;
    }
  | { readonly what: 'evidence.reported'; readonly evidence: Evidence }
  | {
      readonly what: 'disk.written';
      readonly operation: string;
      readonly file: string;
      readonly records: readonly unknown[];
    }
  | {
      readonly what: 'actor.stepped';
      readonly event: string;
      readonly isAnswered: boolean;
      readonly state: StateValue;
    };

/** A message that it sent, or the end of a stream. */
export interface SentMessage {
  readonly what: 'message.sent';
  readonly role: EnvelopeRole;
  readonly type: string;
  readonly to: string;
  readonly body: unknown;
  /** The number of its own request, or of the request that it replies to; 0 for neither. */
  readonly request: number;
  /** The number of the stream that it opens, or of the one that it serves; 0 for neither. */
  readonly stream: number;
}
