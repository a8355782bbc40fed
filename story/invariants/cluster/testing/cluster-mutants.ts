/** Creates cluster mutants: the real components, one of which has a planted bug. The invariants must find it. */

import { actorDefinitions } from '../../../../cluster/components.ts';
import type { Action, ActorDefinition, AnyEvent, Self } from '../../../../protocol/actor.ts';

/** A cluster with one planted bug. */
export interface ClusterMutant {
  readonly wrong: string;
  readonly cast: readonly ActorDefinition[];
  /** A story that reveals the bug. */
  readonly story: string;
  /** The violation that must be reported: the name of the invariant or expectation, and a pattern for its text. */
  readonly says: readonly [expected: string, what: RegExp];
}

/** Returns replacements for methods of `self`. */
type MethodOverrides = (self: Self<AnyEvent, unknown>) => Partial<Record<keyof Self, AnyEvent>>;

/** Returns the components, with some methods of `self` replaced in one kind. */
export function replaceSelf(kind: string, verbs: MethodOverrides): readonly ActorDefinition[] {
  return replaceActions(
    kind,
    (action) =>
      (self, ...rest) =>
        action(withMethods(self, verbs(self)), ...rest),
  );
}

/** Returns the components, with one action of a kind replaced. The new one can call the original. */
export function replaceAction(
  kind: string,
  name: string,
  change: (action: ActorAction) => ActorAction,
): readonly ActorDefinition[] {
  const definition = actorDefinitions.find((one) => one.kind === kind);
  if (definition?.implementations.actions?.[name] === undefined) throw new Error(`"${kind}" has no action "${name}"`);
  return replaceActions(kind, (action, its) => (its === name ? change(action) : action));
}

/** Returns the components, with the requests of one kind changed before they are sent. */
export function replaceRequests(kind: string, change: (body: AnyEvent, type: string) => AnyEvent) {
  return replaceSelf(kind, (self) => ({
    request: (to: string, type: string, body: AnyEvent, options: AnyEvent) =>
      self.request(to, type, change(body, type), options),
  }));
}

/** Makes an action ignore some changes that an informer reports for a resource. */
export function ignoreChanges(
  resource: string,
  isMissed: (change: AnyEvent) => boolean,
): (action: ActorAction) => ActorAction {
  return (action) =>
    (self, event, ...rest) => {
      const { body } = event;
      const changes = body.changes.filter((one: AnyEvent) => body.resource !== resource || !isMissed(one));
      if (changes.length > 0) action(self, { ...event, body: { ...body, changes } }, ...rest);
    };
}

type ActorAction = Action<AnyEvent, AnyEvent>;

function replaceActions(
  kind: string,
  change: (action: ActorAction, name: string) => ActorAction,
): readonly ActorDefinition[] {
  if (!actorDefinitions.some((one) => one.kind === kind)) throw new Error(`nobody plays "${kind}"`);
  return actorDefinitions.map((definition) => {
    if (definition.kind !== kind) return definition;
    const { implementations } = definition;
    const actions = Object.entries(implementations.actions ?? {}).map(([name, action]) => [name, change(action, name)]);
    return { ...definition, implementations: { ...implementations, actions: Object.fromEntries(actions) } };
  });
}

function withMethods(
  self: Self<AnyEvent, unknown>,
  verbs: Partial<Record<keyof Self, AnyEvent>>,
): Self<AnyEvent, unknown> {
  return new Proxy(self, {
    get: (door, name) => {
      if (name in verbs) return verbs[name as keyof Self];
      const found = door[name as keyof Self];
      return typeof found === 'function' ? (found as AnyEvent).bind(door) : found;
    },
  });
}
