/** Reads all that a check needs from a team's files: manifests that can be played, and what is known about them. */

import type { NodeGroup } from '../../cluster/cluster-spec.ts';
import { disk } from '../../cluster/files/disk.ts';
import type { Files } from '../../cluster/files/files.ts';
import type { Manifest } from '../../cluster/manifests/manifests.ts';
import { templateOf } from '../../cluster/manifests/pod-templates.ts';
import { helmVersion } from '../../cluster/manifests/render/tools.ts';
import { closestWord } from '../../protocol/spelling.ts';
import type { Mistake } from '../../protocol/text/input-error.ts';
import { joinNames } from '../../protocol/text/lists.ts';
import type { Application } from '../../story/application/application.ts';
import { updateApplicationFile } from '../../story/application/file/update-file.ts';
import {
  describeEntries,
  type LearntApplication,
  learnApplication,
} from '../../story/application/learn/learn-application.ts';
import { readApplicationFile } from '../../story/application-file.ts';
import { mistakeOfProblem } from '../../story/story-manifests.ts';
import { withoutSecretValues } from './blank-secrets.ts';
import type { OverwrittenObject } from './joined-objects.ts';
import { PipelineGaps } from './pipeline-gaps.ts';
import { makePlayable } from './playable.ts';
import type { ReadObject } from './rollouts.ts';
import { readSourceFiles, type SourceOptions } from './source-files.ts';
import { withoutToleratedProblems } from './tolerated-problems.ts';
import { findVaryingNames, type VaryingName } from './varying-names.ts';

/** Where and how an application is read. */
export interface ApplicationOptions extends Omit<SourceOptions, 'gaps'> {
  /** The disk by default. */
  readonly files?: Files | undefined;
  readonly sourceOf?: PipelineGaps['sourceOf'];
  /** The path of `troupe-app.yaml`, which need not exist. */
  readonly applicationFile?: string | undefined;
  /** Whether the application file and the entries are about other targets too. */
  readonly isOneOfSeveral?: boolean;
  /** The Services that visitors reach, as `NAME` or `NAME:PORT`. */
  readonly entry?: readonly string[] | undefined;
}

/** What only matters while an application is deployed. */
export interface ReleaseParts {
  /** The hooks of Helm and Argo CD. Those that are no Jobs or pods are among the manifests too. */
  readonly hooks: readonly ReadObject[];
  /** The objects of kinds that are not simulated. */
  readonly unplayed: readonly ReadObject[];
  readonly overwritten: readonly OverwrittenObject[];
  /** The files, as positions name them, that Helm has rendered. */
  readonly charts: readonly string[];
  /** The major version of that Helm. */
  readonly helmVersion?: number;
  /** All objects as the files have them, of every kind. Of two with one name, the later counts. Secrets have checksums. */
  readonly rendered: readonly ReadObject[];
  /** By `identityOf`, the Jobs that may get another name each time they are deployed. */
  readonly varyingNames: ReadonlyMap<string, VaryingName>;
}

/** An application as its files describe it. If there are mistakes, only the objects that could be read count. */
export interface ApplicationRead {
  /** In an order in which they can be applied. Secrets have no values. */
  readonly manifests: readonly Manifest[];
  readonly application: Application;
  readonly release?: ReleaseParts | undefined;
  /** What was skipped, replaced or guessed, in whole sentences. */
  readonly notes: readonly string[];
  /** The same, for what is unlikely to change a result. */
  readonly details: readonly string[];
  readonly unmatched: LearntApplication['unmatched'];
  readonly mistakes: readonly Mistake[];
  /** Whether the only mistake is that there is no workload. */
  readonly isEmpty?: boolean;
  /** What was not read, and what stands in for the values of a pipeline. */
  readonly gaps: PipelineGaps;
  /** The reasons of accepted findings, by `SCENARIO/WORKLOAD`. */
  readonly accepted: Readonly<Record<string, string>>;
  /** The nodes of a dump, with their zones. */
  readonly nodes?: readonly NodeGroup[];
  /** What the application file should now contain. */
  readonly fileText: string;
  readonly isFileChanged: boolean;
}

const nothing = {
  manifests: [],
  application: { entries: [], workloads: [], services: [], calls: [] },
  details: [],
  unmatched: new Map(),
  accepted: {},
  fileText: '',
  isFileChanged: false,
};

/** Reads manifests, dumps, Compose files and telemetry. It writes nothing. */
export function readApplication(paths: readonly string[], options: ApplicationOptions = {}): ApplicationRead {
  const { files = disk, applicationFile, entry = [] } = options;
  const gaps = new PipelineGaps(options.sourceOf);
  const { documents, compose, telemetry, notes, ...read } = readSourceFiles(paths, files, { ...options, gaps });
  const { unplayed, overwritten, nodes, ...playable } = makePlayable(documents, notes, gaps, read.charts);
  const unreadable = [...read.problems, ...playable.problems];
  const { manifests, problems } =
    unreadable.length > 0
      ? { manifests: [], problems: unreadable }
      : withoutToleratedProblems(playable.manifests, gaps);
  const mistakes = problems.map((problem) => {
    const { line, column, ...rest } = problem;
    return mistakeOfProblem({ ...rest, ...gaps.sourceOf(problem, problem.field) });
  });
  const hasFile = applicationFile !== undefined && files.kindOf(applicationFile) !== undefined;
  const { text, known } = (hasFile && readApplicationFile(applicationFile, files, mistakes)) || {};
  const { hooks, rendered } = playable;
  const { charts } = read;
  const varyingNames = findVaryingNames(manifests, charts, gaps, files);
  // Only files on the disk are rendered by a tool.
  const usesHelm = charts.length > 0 && files.realPath !== undefined;
  const release = {
    hooks,
    unplayed,
    overwritten,
    charts,
    rendered,
    varyingNames,
    ...(usesHelm && { helmVersion: helmVersion() }),
  };
  if (mistakes.length > 0) return { ...nothing, release, notes, mistakes, gaps };

  const learnt = learnApplication({ manifests, unplayed, compose, telemetry, entry, known });
  const { application } = learnt;
  if (application.workloads.length === 0 && gaps.unread.length > 0) {
    for (const { what, fix, position } of gaps.unread) mistakes.push({ file: paths.join(' '), ...position, what, fix });
  } else if (application.workloads.length === 0) {
    const what = 'has no Deployment, StatefulSet, DaemonSet or Pod';
    mistakes.push({
      file: (paths.length > 0 ? paths : (options.found ?? []).slice(0, 1)).join(' '),
      what,
      fix: 'pass manifests, a Kustomize folder, a Helm chart, or a dump of a cluster',
    });
  } else if (!options.isOneOfSeveral) mistakes.push(...entry.flatMap((given) => checkEntry(given, application)));
  const accepted = { ...acceptedByAnnotations(manifests, application, mistakes), ...known?.accepted };
  const isEmpty = application.workloads.length === 0 && gaps.unread.every(({ isTarget }) => isTarget);
  const blanked = manifests.map(withoutSecretValues);
  if (mistakes.length > 0)
    return { ...nothing, manifests: isEmpty ? blanked : [], release, notes, mistakes, gaps, isEmpty };
  const ofOthers = options.isOneOfSeveral ? [...learnt.unmatched.values()] : [];
  const fileText = options.isOneOfSeveral ? (text ?? '') : updateApplicationFile(text, application);
  return {
    manifests: blanked,
    application,
    release,
    notes: [...describeEntries(application), ...learnt.notes.filter((note) => !ofOthers.includes(note)), ...notes],
    details: [...describeStandIns(manifests, gaps), ...gaps.details, ...learnt.details],
    unmatched: learnt.unmatched,
    mistakes,
    gaps,
    accepted,
    ...(nodes && { nodes }),
    fileText,
    isFileChanged: fileText !== text,
  };
}

function describeStandIns(manifests: readonly Manifest[], { placeholders, openValues }: PipelineGaps): string[] {
  const text = placeholders.size === 0 ? '' : JSON.stringify(manifests.map(({ object }) => object));
  const used = [...placeholders].flatMap(([word, placeholder]) =>
    text.includes(word) || placeholder.startsWith('.Values.') ? placeholder : [],
  );
  const all = [...new Set([...openValues.map(({ placeholder }) => placeholder), ...used])];
  return all.length === 0
    ? []
    : [`Placeholders named some-… replace what a pipeline would fill in: ${joinNames(all)}.`];
}

/** Checks the value of `--entry`. */
export function checkEntry(given: string, { services, entries }: Application): Mistake[] {
  const [name = '', port] = given.split(':');
  const file = `--entry ${given}`;
  const meant = services.filter(({ object, workloads, ...service }) =>
    [service.name, `${object.namespace}/${object.name}`, ...workloads].includes(name),
  );
  if (meant.length === 0) {
    const names = services.map((service) => service.name);
    const close = closestWord(name, names);
    const fix =
      close === undefined ? `name one of these: ${joinNames(names) || 'there is none'}` : `did you mean "${close}"?`;
    return [{ file, what: 'the manifests have no such Service with pods', fix }];
  }
  const found = entries.find((entry) => meant.some((service) => service.name === entry.service));
  if (found === undefined || !/^\d+$/.test(port ?? '') || found.port === Number(port)) return [];
  return [{ file, what: `the Service has no port ${port}`, fix: `write ${name}:${found.port}` }];
}

const acceptPrefix = 'troupe/accept.';

/** Returns the findings that workloads accept in their own annotations, or in those of their pods. */
function acceptedByAnnotations(manifests: readonly Manifest[], { workloads }: Application, mistakes: Mistake[]) {
  const names = new Map(
    workloads.map(({ name, object }) => [
      `${object.kind.replace('Rollout', 'Deployment')} ${object.namespace}/${object.name}`,
      name,
    ]),
  );
  const accepted: Record<string, string> = {};
  for (const { object, locate } of manifests) {
    const { namespace, name, annotations } = object.metadata;
    const workload = names.get(`${object.kind} ${namespace}/${name}`);
    const all = workload === undefined ? {} : { ...templateOf(object)?.metadata?.annotations, ...annotations };
    for (const [key, reason] of Object.entries(all).filter(([key]) => key.startsWith(acceptPrefix))) {
      accepted[`${key.slice(acceptPrefix.length)}/${workload}`] = reason;
      if (reason.trim() !== '') continue;
      const field = `${annotations?.[key] === undefined ? 'spec.template.' : ''}metadata.annotations[${key}]`;
      mistakes.push({ ...locate(field), field, what: 'has no reason', fix: 'write why the team accepts this finding' });
    }
  }
  return accepted;
}
