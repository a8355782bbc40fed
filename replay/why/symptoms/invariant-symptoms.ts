/** The violation of an invariant, such as a rule of the clients, as a symptom. */

import { describeCall } from '../../../protocol/client-history.ts';
import { formatElapsed } from '../../../protocol/text/text-output.ts';
import { clientInvariants } from '../../../story/invariants/cluster/built-in.ts';
import type { Violation } from '../../../story/invariants/cluster/violation.ts';
import { answerOf, type NamedCause } from '../answers.ts';
import { at } from '../explain/phrases.ts';
import type { RunFacts } from '../facts/run-facts.ts';
import { fromOutside } from '../facts/sightings.ts';
import { type Symptom, subjectsIn, verdictOf } from './symptom.ts';

export function violationSymptom(facts: RunFacts, { invariant, atMs, what, calls = [] }: Violation): Symptom {
  const history = calls.map(
    (call): NamedCause => ({
      code: 'call',
      text: `${formatElapsed(call.startMs)} ${describeCall(call)}.`,
      witnesses: [fromOutside(call.startMs).witness],
    }),
  );
  const bare = answerOf(`"${invariant}" was violated ${at(atMs)}: ${what}.`, []);
  const answer = { ...bare, isOnlyClaim: true, history } as const;
  const isOfClients = clientInvariants.some(({ name }) => name === invariant);
  return {
    answer,
    clientCalls: isOfClients ? calls : undefined,
    fromMs: calls[0]?.startMs ?? atMs,
    toMs: atMs,
    onsetMs: calls.at(-1)?.startMs ?? atMs,
    whenFixed: isOfClients ? 'the clients find nothing wrong' : 'the invariant holds',
    needsVerdict: true,
    subjects: () => subjectsIn(facts, answer),
    judge: ({ outcome }) => verdictOf(outcome?.invariants?.violations.every((one) => one.invariant !== invariant)),
  };
}
