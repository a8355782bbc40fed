/** The sentences of assumptions. Each names a few of its subjects and counts the rest, so that it stays short. */

import { plural } from '../../deploy/text/counts.ts';
import type { AssumptionName, Omission } from '../../protocol/assumptions.ts';

/** The line above the assumptions of a run. */
export const assumptionsHeading = 'Not simulated, so the result may differ on a real cluster:';

/** Returns what a verdict adds about a number of assumptions, after a separator; nothing for none. */
export function assumptionsSuffix(count: number, separator: string): string {
  return count === 0 ? '' : `${separator}with ${plural(count, 'assumption', 'assumptions')}`;
}

/** The omissions of one name, ready to be put into a sentence. */
interface Parts {
  readonly subjects: readonly string[];
  readonly owners: readonly string[];
  readonly texts: readonly string[];
  /** Chooses the word for one subject, or for several. */
  readonly word: (one: string, many: string) => string;
}

const wordings: Partial<Record<AssumptionName, (parts: Parts) => string>> = {
  kinds: ({ subjects, texts }) => {
    const operators = [...new Set(texts)];
    const reason = `: ${list(operators)} ${operators.length === 1 ? 'is' : 'are'} not simulated`;
    return `nothing acts on ${list(subjects)}${operators.length === 0 ? '' : reason}`;
  },
  'left-out': ({ subjects, word }) =>
    `${list(subjects)} ${word('is', 'are')} skipped: no CustomResourceDefinition defines ${word('its kind', 'their kinds')}`,
  addons: ({ texts, word }) =>
    `the real cluster is assumed to match your ${word('add-on', 'add-ons')} ${list(texts, texts.length)}`,
  'unused-images': ({ subjects, word }) =>
    `no container uses ${list(subjects)}, so ${word('its description has', 'their descriptions have')} no effect`,
  sidecars: ({ subjects, owners }) => `nothing is injected into pods for ${listKeys(subjects)} of ${list(owners)}`,
  classes: ({ subjects, owners }) => `nothing serves ${list(subjects)} of ${list(owners)}`,
  annotations: ({ subjects, owners, word }) =>
    `the ${word('annotation', 'annotations')} ${listKeys(subjects)} of ${list(owners)} ${word('has', 'have')} no effect`,
  labels: ({ subjects, owners, word }) =>
    `the ${word('label', 'labels')} ${listKeys(subjects)} of ${list(owners)} ${word('has', 'have')} no effect`,
  fields: ({ subjects, owners, word }) =>
    `the ${word('field', 'fields')} ${list(subjects, 6)} of ${list(owners)} ${word('is', 'are')} not simulated`,
  'api-connections': () =>
    'an unhealthy API server keeps its clients: no liveness probe restarts it, and the load balancer does not close its connections',
  'fast-forward': () =>
    'probes and heartbeats were left out while nothing disturbed the cluster, so Leases and heartbeat times are older, and etcd has fewer revisions',
  go: ({ subjects, word }) =>
    `${list(subjects)} ${word('uses', 'use')} no CPU time, and goroutines switch only where they block, so no data race shows`,
  'outside-servers': ({ subjects, word }) =>
    `${list(subjects)} ${word('is', 'are')} assumed to exist outside the cluster, and to answer every request`,
  'uncalled-services': ({ subjects, word }) =>
    `no call to the ${word('Service', 'Services')} ${list(subjects)} is described, so nothing fails when ${word('it does', 'they do')}`,
  tasks: ({ subjects, owners, word }) =>
    `the ${word('container', 'containers')} ${list(subjects)} of ${list(owners)} ${word('is', 'are')} assumed to exit successfully within 5 s`,
  'unknown-images': ({ subjects, word }) =>
    `${word(`the image ${subjects[0]} is`, `${subjects.length} images are`)} unknown, and ${word('is', 'are')} assumed to start in 0.5 s and to serve ${word('its', 'their')} ports`,
  'catalogue-images': ({ subjects, word }) =>
    `${list(subjects)} ${word('is', 'are')} simulated: any tag exists, configuration files are not read, and only nginx and httpd answer 404`,
};

/** Describes omissions of the same name in one sentence. */
export function describeOmissions(name: AssumptionName, omissions: readonly Omission[]): string {
  // A field with a sentence of its own is simulated in part.
  const [partly, ignored] = [true, false].map((hasText) =>
    omissions.filter(({ text }) => name === 'fields' && (text !== undefined) === hasText),
  );
  if (partly?.length)
    return [...(ignored?.length ? [describeOmissions(name, ignored)] : []), firstText(partly)].join('; ');
  const subjects = [...new Set(omissions.map(({ subject }) => subject))];
  const owners = [...new Set(omissions.flatMap(({ owner }) => owner ?? []))];
  const texts = omissions.flatMap(({ text }) => text ?? []);
  const worded = wordings[name]?.({
    subjects,
    owners,
    texts,
    word: (one, many) => (subjects.length === 1 ? one : many),
  });
  return worded ?? firstText(omissions);
}

function firstText(omissions: readonly Omission[]): string {
  const others = omissions.length > 1 ? ` (and ${omissions.length - 1} more like it)` : '';
  return `${omissions[0]?.text}${others}`;
}

/** Lists words: `a, b and c`, or `a, b and 5 more`. */
function list(words: readonly string[], most = 3): string {
  const shown = words.length > most ? [...words.slice(0, most - 1), `${words.length - most + 1} more`] : words;
  return shown.length < 2 ? shown.join('') : `${shown.slice(0, -1).join(', ')} and ${shown.at(-1)}`;
}

/** Lists the keys of annotations or labels. A domain is written only where it changes. */
function listKeys(keys: readonly string[]): string {
  const domainOf = (key = '') => key.slice(0, key.indexOf('/') + 1);
  const short = keys.map((key, i) =>
    i > 0 && domainOf(key) === domainOf(keys[i - 1]) ? key.slice(domainOf(key).length) : key,
  );
  return list(short, 6);
}
