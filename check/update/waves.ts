/** The order in which a deployer applies, deletes and awaits the objects of a release. */

import { type HookEvent, hookEventsOf, hooksOf, isDeletedAt, listIn } from '../../cluster/manifests/helm-release.ts';
import type { Manifest } from '../../cluster/manifests/manifests.ts';
import { templateOf } from '../../cluster/manifests/pod-templates.ts';
import { settingsFor } from '../setup/deployer.ts';
import { isGenerated } from './generated-objects.ts';
import { idOf, isTask, type Release } from './release.ts';

/** What a deployer does at once, in this order. */
export interface Wave {
  readonly applied?: readonly Manifest[];
  readonly deleted?: readonly Manifest[];
  readonly awaited?: readonly Manifest[];
}

const runsPods = ({ object }: Manifest) => templateOf(object) !== undefined && object.kind !== 'CronJob';

/** Returns the waves that deploy a release over the objects of the one before; without that, into an empty cluster. */
export function wavesOf(release: Release, before?: Release): Wave[] {
  const { deployer, objects, hooks, neighbours, generated } = release;
  const applied = [...objects.values()].filter((one) => !neighbours.has(one));
  const deleted = [...(before?.objects.values() ?? [])].filter(
    (one) =>
      !objects.has(idOf(one)) &&
      !before?.neighbours.has(one) &&
      settingsFor(deployer, one.object).prunes &&
      !isGenerated(one.object, generated),
  );
  if (deployer.tool === 'Argo CD') return syncWaves(release, deleted);
  const run = (event: HookEvent): Wave[] => [
    ...hooksOf(hooks, event).map((hook) => ({ applied: [hook], awaited: [hook].filter(isTask) })),
    { deleted: hooksOf(hooks, event).filter(isTransient) },
  ];
  const verb = before === undefined ? 'install' : 'upgrade';
  const ready = { awaited: [...objects.values()].filter((one) => runsPods(one) && !isTask(one)) };
  const last = deployer.waits ? [ready, ...run(`post-${verb}`)] : [...run(`post-${verb}`), ready];
  return [{ applied: [...neighbours] }, ...run(`pre-${verb}`), { applied, deleted }, ...last];
}

/** Returns whether a hook is deleted once it has succeeded. */
export function isTransient({ object }: Manifest): boolean {
  return (
    isDeletedAt(object, 'hook-succeeded') ||
    listIn(object, 'argocd.argoproj.io/hook-delete-policy').includes('hooksucceeded')
  );
}

/** As `pkg/sync` of Argo CD's gitops-engine: by phase and wave, and each wave must be healthy before the next. */
function syncWaves({ deployer, objects, hooks }: Release, pruned: readonly Manifest[]): Wave[] {
  const waveOf = ({ object }: Manifest) =>
    Number([...listIn(object, 'argocd.argoproj.io/sync-wave'), ...listIn(object, 'helm.sh/hook-weight')][0]) || 0;
  const hooksIn = (phase: string) =>
    hooks.filter(({ object }) => {
      const own = listIn(object, 'argocd.argoproj.io/hook');
      return (
        own.length > 0 ? own : hookEventsOf(object).map((one) => one.replace(/-(install|upgrade)$/, 'sync'))
      ).includes(phase);
    });
  const inWaves = (all: readonly Manifest[], deleted: readonly Manifest[] = []) =>
    [...new Set([...all, ...deleted].map(waveOf))]
      .sort((a, b) => a - b)
      .map((wave) => {
        const applied = all.filter((one) => waveOf(one) === wave);
        return { applied, deleted: deleted.filter((one) => waveOf(one) === wave), awaited: applied.filter(runsPods) };
      });
  const last = pruned.filter(({ object }) => settingsFor(deployer, object).prunesLast);
  return [
    ...inWaves(hooksIn('presync')),
    ...inWaves(
      [...objects.values(), ...hooksIn('sync')],
      pruned.filter((one) => !last.includes(one)),
    ),
    { deleted: last },
    ...inWaves(hooksIn('postsync')),
    { deleted: hooks.filter(isTransient) },
  ];
}

/** Returns what is still done if some objects are refused. Flux tries all in a dry run first; the others apply the rest. */
export function untilRefusal(
  waves: readonly Wave[],
  refused: readonly Pick<Manifest, 'object'>[],
  { deployer }: Release,
): readonly Wave[] {
  const index = waves.findIndex(({ applied }) => applied?.some((one) => refused.includes(one)));
  if (index < 0) return waves;
  if (deployer.tool === 'Flux') return [];
  const { applied = [], deleted = [] } = waves[index] as Wave;
  const accepted = applied.filter((one) => !refused.includes(one));
  const awaited = accepted.filter((one) => runsPods(one) && !isTask(one));
  return [
    ...waves.slice(0, index),
    { applied: accepted, deleted: deployer.tool === 'Argo CD' ? deleted : [], awaited },
  ];
}
