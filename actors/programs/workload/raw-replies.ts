/** What a described server answers to bytes that are not HTTP. */

import type { Self } from '../../../protocol/actor.ts';
import { reportOmission } from '../../../protocol/assumptions.ts';
import type { ContainerProgram } from '../../../protocol/container-program.ts';

/**
 * Returns the answer, or undefined if the server only speaks HTTP, and so answers 400. What its description does not say
 * is named among the run's assumptions.
 */
export function answerBytes(
  self: Pick<Self, 'log' | 'report'>,
  { rawReplies, program }: ContainerProgram,
  image: string,
  port: number,
  text: string,
): string | undefined {
  const reply = rawReplies?.find(({ onText }) => text.trim().toLowerCase() === onText.trim().toLowerCase());
  if (reply !== undefined) return reply.content;
  const result = rawReplies === undefined ? 'are answered with the status 400' : 'get no answer';
  const omission = `bytes that are not HTTP ${result} on port ${port} of ${image}, whose protocol is not simulated`;
  if (program === undefined) reportOmission(self, { name: 'protocols', subject: image, text: omission });
  return rawReplies && '';
}
