/** The export of a trace as XState's inspection events. */

import { actorDefinitions, componentsOf } from '../../cluster/components.ts';
import type { ActorDefinition } from '../../protocol/actor.ts';
import { InputError } from '../../protocol/text/input-error.ts';
import { asJson } from '../../protocol/trace/as-json.ts';
import { isOwnTrace } from '../rerun/other-troupe.ts';
import type { ExportContext, ExportFormat } from './format.ts';
import { InspectionEvents } from './inspection-events.ts';

/** Writes one event per line. */
export const xstate: ExportFormat = {
  about: "XState's inspection events, as @statelyai/inspect sends them, one per line",
  endings: ['.xstate.json'],
  isDrawn: true,
  *write(records, context) {
    const { header, warn } = context;
    if (header !== undefined && !isOwnTrace(header))
      warn('it was recorded by another version of Troupe: the exported charts may lack some of its states');
    const lines: string[] = [];
    const events = new InspectionEvents(
      (kind) => definitionOf(kind, context),
      (event) => lines.push(`${asJson(event)}\n`),
    );
    for (const record of records) {
      events.add(record);
      yield* lines.splice(0);
    }
  },
};

/** Finds the definition of a kind. It loads the add-ons of the run only for a kind that is not built in. */
function definitionOf(kind: string, { header, warn }: ExportContext): ActorDefinition | undefined {
  const isOfKind = (definition: ActorDefinition) => definition.kind === kind;
  let reason = 'this version of Troupe does not have it';
  try {
    const definition =
      actorDefinitions.find(isOfKind) ?? componentsOf(header?.cluster?.addons).definitions.find(isOfKind);
    if (definition !== undefined) return definition;
  } catch (error) {
    if (!(error instanceof InputError)) throw error;
    reason = error.mistakes.map(({ file, what }) => `${file}: ${what}`).join('; ');
  }
  warn(`"${kind}" is exported without its chart: ${reason}`);
  return undefined;
}
