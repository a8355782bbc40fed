/** The check of a running cluster: finds out whether the command line names one, reads it, and checks it. */

import { type ClusterCheckInput, checkCluster } from '../../check/cluster/check-cluster.ts';
import type { ClusterDump } from '../../check/dump/cluster-dump.ts';
import { readContext } from '../../check/dump/read-context.ts';
import { isDumpPath, readDumpFiles } from '../../check/dump/read-files.ts';
import type { FixPlan } from '../../check/edit/fix-plan.ts';
import { patchesOf } from '../../check/edit/patches.ts';
import { failingFindings } from '../../check/report/base.ts';
import type { CheckReport } from '../../check/report/check-report.ts';
import { distinctChanges } from '../../check/report/object-changes.ts';
import { InputError, type Mistake } from '../../protocol/text/input-error.ts';
import { readApplicationFile } from '../../story/application-file.ts';
import { openSource, sourceOf } from '../../story/import/source.ts';
import { stderrStatus } from '../lab/status-line.ts';
import { UsageError } from '../shared/arguments.ts';
import { type CheckCommandOptions, filesOfCheck, standardInput } from './options.ts';
import { CheckProgressBar } from './progress.ts';

/**
 * Reads the cluster that the options name. Returns nothing for manifests, also beside a dump, and where an option
 * asks for the check of an application. @throws InputError
 */
export async function readCluster(options: CheckCommandOptions): Promise<ClusterDump | undefined> {
  const { context, paths, drained, base, target, entry, values, cluster } = options;
  const [other] =
    Object.entries({ base, target, entry: entry[0], values: values[0], ...cluster }).find(
      ([, value]) => value !== undefined,
    ) ?? [];
  const [choice] = Object.keys(options.choices);
  const own = context !== undefined ? '--context' : drained.length > 0 ? '--drain' : choice && `--${choice}`;
  if (own && other)
    throw new UsageError(`${own} cannot be used with --${other}, which is for manifests`, `omit --${other}`);
  if (other) return undefined;
  const dump = context === undefined ? await readIfDump(options) : await readContext(context);
  if (dump?.hasPlacedPods) return dump;
  if (own === undefined) return undefined;
  const fix =
    context === undefined ? 'pass a cluster dump with nodes and pods, or --context NAME' : 'name another context';
  throw new InputError([{ file: paths.join(' '), what: 'has no pods that run on nodes', fix }]);
}

async function readIfDump(options: CheckCommandOptions): Promise<ClusterDump | undefined> {
  const files = filesOfCheck(options);
  const open = async (path: string) => {
    if (path === standardInput) return sourceOf(path, Buffer.concat([...files.read(path)]));
    const refusal = files.refusalOf(path);
    if (refusal !== undefined) throw new InputError([{ file: path, what: refusal.what, fix: refusal.fix }]);
    return openSource(path);
  };
  // The check of manifests explains what cannot be opened.
  for (const path of options.paths) if (!(await isDumpPath(path, open).catch(() => false))) return undefined;
  return readDumpFiles(options.paths, open);
}

/** Checks a cluster. After Ctrl-C it returns the findings without fixes, if it has them. */
export async function checkDump(
  dump: ClusterDump,
  options: CheckCommandOptions,
  { play, signal }: Pick<ClusterCheckInput, 'play'> & { readonly signal?: AbortSignal | undefined },
): Promise<{ report: CheckReport; plan: FixPlan | undefined }> {
  const { applicationFile, drained, choices, seed } = options;
  const files = filesOfCheck(options);
  const mistakes: Mistake[] = [];
  const accepted =
    files.kindOf(applicationFile) && readApplicationFile(applicationFile, files, mistakes)?.known.accepted;
  if (mistakes.length > 0) throw new InputError(mistakes);
  const progress = new CheckProgressBar(stderrStatus);
  let report: CheckReport | undefined;
  const onFindings = (early: CheckReport) => {
    report = { ...early, notTried: ['Fixes: the check was interrupted.', ...early.notTried] };
    progress.preview(failingFindings(early));
  };
  try {
    report = await checkCluster({
      dump,
      drained,
      choices,
      seed,
      accepted,
      play,
      triesFixes: true,
      onFindings,
      onFinding: (headline) => progress.announce(headline),
      onProgress: (one) => progress.update(one),
    });
  } catch (error) {
    if (!signal?.aborted || report === undefined) throw error;
  } finally {
    progress.end();
  }
  if (!options.writesFixes) return { report, plan: undefined };
  const changes = distinctChanges(failingFindings(report).flatMap(({ fix }) => fix?.changes ?? []));
  const objects = changes.flatMap(({ object: { kind, namespace, name } }) => dump.find(kind, namespace, name) ?? []);
  const patches = patchesOf(
    changes,
    objects.map((object) => ({ object })),

    'Troupe only reads a cluster',
  );
  return { report, plan: { edits: [], fixed: [], patches } };
}
