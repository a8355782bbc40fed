/** Turns the invariants and measures of users' add-ons into claims and measures of the story. */

import type { ClusterObservation } from '../../../actors/addons/addon.ts';
import { observationOf } from '../../../cluster/addons/addon-observation.ts';
import { userAddonsOf } from '../../../cluster/addons/addon-parts.ts';
import { keep } from '../../../engine/saved-state.ts';
import type { Flags, FlagValues } from '../../../protocol/flags.ts';
import type { ReadActors } from '../../../protocol/observed-actor.ts';
import type { Claim, Measure } from '../../format/condition.ts';
import { type CheckCode, makeCheckCode } from '../../invariants/custom/check-code.ts';
import type { RunContext } from '../run-context.ts';

/** What add-ons add to a story. */
export interface AddonClaims {
  readonly always: Claim[];
  readonly measure: Measure[];
  /** The functions that these refer to. */
  readonly code: Map<string, CheckCode>;
  /** Returns the first error of a measure, once. The run must stop then, or its result would be silently incomplete. */
  takeFailure(): string | undefined;
}

/** What the functions of a story can read, by name. */
type Seen = Readonly<Record<string, never>>;

type ObservingFunction = (observation: ClusterObservation<FlagValues<Flags>>) => unknown;

/** Returns the claims and measures of a run's add-ons. Their names begin with that of the add-on. */
export function addonClaimsOf({ actors, cluster, engine, vocabulary }: RunContext): AddonClaims {
  const state = keep(engine, { failure: undefined as string | undefined, isTaken: false });
  const takeFailure = () => {
    if (state.isTaken) return undefined;
    state.isTaken = state.failure !== undefined;
    return state.failure;
  };
  const claims: AddonClaims = { always: [], measure: [], code: new Map(), takeFailure };
  for (const { addon } of userAddonsOf(cluster.spec.addons)) {
    const config = { ...cluster.configsOf(cluster.spec.version)[addon.name] };
    const observe = (seen: Seen) =>
      observationOf(engine, addon, config, {
        actors: (machine) => (seen.actors as unknown as ReadActors)(machine),
        objects: (resource) => seen[resource] as never,
        now: () => Number(seen.now),
      });
    const refer = (say: string, run: ObservingFunction) => {
      const reference = `addon.ts#${claims.code.size}`;
      claims.code.set(
        reference,
        makeCheckCode((seen: Seen) => run(observe(seen)), vocabulary(), say),
      );
      return reference;
    };
    for (const [name, check] of Object.entries(addon.invariants ?? {}))
      claims.always.push({ say: `${addon.name}: ${name}`, is: refer(`${addon.name}: ${name}`, check) });
    for (const [name, measure] of Object.entries(addon.measures ?? {})) {
      const say = `${addon.name}: ${name}`;
      const [[aggregation, take]] = Object.entries(measure) as [[string, ObservingFunction]];
      const reference = refer(say, (observation) => {
        try {
          return take(observation);
        } catch (error) {
          if (!actors.hasUncopiedRead) state.failure ??= `the measure "${say}" failed: ${(error as Error).message}`;
          return undefined;
        }
      });
      claims.measure.push({ say, [aggregation]: reference });
    }
  }
  return claims;
}
