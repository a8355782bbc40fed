/** Loads the story that a user names: a file, an experiment, or manifests. */

import { existsSync, statSync } from 'node:fs';
import { basename, dirname } from 'node:path';
import { isMap, stringify } from 'yaml';
import { readTextFile } from '../cluster/manifests/manifests.ts';
import { projectFolderAt } from '../cluster/manifests/project.ts';
import { parseDocuments } from '../cluster/manifests/yaml-parser.ts';
import { FileError } from '../protocol/text/file-error.ts';
import { InputError, type Mistake } from '../protocol/text/input-error.ts';
import { yamlOptions } from '../protocol/yaml.ts';
import { exportsOf, isModule } from './code/modules.ts';
import { fieldOf } from './field-path.ts';
import { withForeignExperiments } from './foreign-experiments.ts';
import type { ShownTable } from './format/action-fields.ts';
import type { Story } from './format/story.ts';
import { parseStory, type StoryOptions, throwMistakes } from './parse-story.ts';
import { type PreparedStory, runCommand } from './prepared-story.ts';
import { findStory, suggestExperiment } from './shipped-experiments.ts';
import { findTooManySteps } from './validation/limits.ts';

/**
 * Loads a story from its file or by the name of an experiment, or makes one from manifests.
 *
 * @throws InputError with all mistakes in it and its manifests
 */
export function loadStory(named: readonly string[], options: StoryOptions = {}): PreparedStory {
  try {
    return openStory(named, options);
  } catch (error) {
    throw error instanceof InputError ? withForeignExperiments(error) : error;
  }
}

function openStory(named: readonly string[], options: StoryOptions): PreparedStory {
  const paths = named.length === 1 ? named.map(findStory) : named;
  const [file = ''] = paths;
  throwMistakes(paths.filter((path) => !existsSync(path)).map(missingFile));
  if (paths.length === 1 && isModule(file)) return openExperiment(file, options);
  const text = paths.length === 1 ? readStory(file) : undefined;
  if (text !== undefined) return parseStory(text, { file, folder: dirname(file) }, options);
  const story = parseStory(stringify(storyOf(paths), yamlOptions), { file: paths.join(' '), folder: '' }, options);
  return { ...story, command: runCommand(paths), isDefault: true };
}

/** Returns the text of a story; undefined for manifests. @throws InputError where the file cannot be read */
function readStory(file: string): string | undefined {
  try {
    return isStory(file) ? readTextFile(file) : undefined;
  } catch (error) {
    if (!(error instanceof FileError)) throw error;
    throw new InputError([{ file, what: error.what, fix: error.fix }]);
  }
}

/** Loads a story from a module. Mistakes have only the field, since the line numbers are those of generated text. */
function openExperiment(file: string, options: StoryOptions): PreparedStory {
  try {
    return parseStory(readExperiment(file), { file, folder: dirname(file) }, options);
  } catch (error) {
    if (!(error instanceof InputError)) throw error;
    const withoutPosition = ({ line, column, ...mistake }: Mistake): Mistake => mistake;
    throw new InputError(error.mistakes.map((one) => (one.file === file ? withoutPosition(one) : one)));
  }
}

function missingFile(file: string): Mistake {
  const experiment = suggestExperiment(file);
  const fix =
    experiment === undefined
      ? 'pass a story, or files and folders with manifests'
      : `use "${experiment}" for the built-in experiment, or the path of another story`;
  return { file, what: 'there is no such file or folder', fix };
}

/** Returns the story of a module as text that YAML can read. @throws InputError */
function readExperiment(file: string): string {
  const story = readDefaultExport(file);
  if (typeof story !== 'object' || story === null || Array.isArray(story)) {
    const fix = 'write "export default { name: ..., cluster: ..., story: [...] } satisfies Experiment"';
    throw new InputError([{ file, what: 'its default export is not an experiment', fix }]);
  }
  if ([(story as Story).cluster?.addons].flat().some((addon) => typeof addon === 'object')) {
    const fix = "write its path, such as addons: ['my-scheduler.ts']: labs and traces need a file to load";
    throw new InputError([{ file, field: 'cluster.addons', what: 'has an imported add-on', fix }]);
  }
  return JSON.stringify(withReferences(story, basename(file), []), undefined, 2);
}

function readDefaultExport(file: string): unknown {
  try {
    return exportsOf(file).default;
  } catch (error) {
    const message = error instanceof Error ? (error.message.split('\n', 1)[0] ?? '').trim() : String(error);
    throw new InputError([
      { file, what: `cannot be read: ${message}`, fix: 'fix the module; it must run in Node as it is' },
    ]);
  }
}

function withReferences(value: unknown, file: string, path: readonly (string | number)[]): unknown {
  if (typeof value === 'function') return `${file}#${fieldOf(path)}`;
  if (Array.isArray(value)) return value.map((one, i) => withReferences(one, file, [...path, i]));
  if (typeof value !== 'object' || value === null) return value;
  return Object.fromEntries(
    Object.entries(value).map(([key, one]) => [key, withReferences(one, file, [...path, key])]),
  );
}

/** Returns whether a path is a story: a YAML file that is not an API object. */
function isStory(path: string): boolean {
  if (statSync(path, { throwIfNoEntry: false })?.isFile() !== true || !/\.ya?ml$/i.test(path)) return false;
  // A kustomization may leave out its kind.
  if (projectFolderAt(path) !== undefined) return false;
  const text = readTextFile(path);
  throwMistakes(findTooManySteps(path, text));
  const [first, ...otherDocuments] = parseDocuments(text);
  const contents = first?.contents;
  return otherDocuments.length === 0 && !(isMap(contents) && (contents.has('apiVersion') || contents.has('kind')));
}

/** Tables printed at the end, if they have any rows. */
const shownTables: readonly ShownTable[] = [
  'nodes',
  'deployments',
  'replicasets',
  'replicationcontrollers',
  'statefulsets',
  'daemonsets',
  'cronjobs',
  'jobs',
  'pods',
  'persistentvolumeclaims',
  'horizontalpodautoscalers',
  'services',
];

/** Returns the default story of manifests. */
function storyOf(paths: readonly string[]): Story {
  return {
    name: paths.join(' '),
    cluster: { nodes: 5 },
    manifests: paths,
    story: [{ when: { ready: 'all' }, within: '10m' }, { show: shownTables }],
    expect: [
      { ready: 'all' },
      { answers: 'all', within: '30s' },
      // After ten minutes, the kubelet too takes a container for healthy, and resets its back-off.
      { stable: '10m', within: '30m' },
    ],
  };
}
