/** Objects for the tests of assumptions, and a short run of them. */

import type { Story } from '../../format/story.ts';
import type { RunOutcome } from '../../outcome.ts';
import { parseStory } from '../../parse-story.ts';
import { playStory } from '../../play/play-story.ts';
import { silentReporter } from '../../play/run-reporter.ts';

type Fields = Readonly<Record<string, unknown>>;

/** Returns a Deployment with one container, whose image is `example.com/NAME` and declares port 80. */
export function deployment(name: string, container: Fields = {}, pod: Fields = {}, podMetadata: Fields = {}): object {
  const containers = [{ name: 'app', image: `example.com/${name}:1`, ports: [{ containerPort: 80 }], ...container }];
  const metadata = { ...podMetadata, labels: { app: name, ...(podMetadata.labels as Fields) } };
  const spec = { selector: { matchLabels: { app: name } }, template: { metadata, spec: { containers, ...pod } } };
  return { apiVersion: 'apps/v1', kind: 'Deployment', metadata: { name }, spec };
}

/** Returns the Service of such a Deployment. */
export function service(name: string, spec: Fields = {}, metadata: Fields = {}): object {
  const whole = { selector: { app: name }, ports: [{ port: 80 }], ...spec };
  return { apiVersion: 'v1', kind: 'Service', metadata: { name, ...metadata }, spec: whole };
}

/** Returns the definition of a kind that takes any fields. */
export function definition(group: string, kind: string, plural = `${kind.toLowerCase()}s`): object {
  const schema = { openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } };
  return {
    apiVersion: 'apiextensions.k8s.io/v1',
    kind: 'CustomResourceDefinition',
    metadata: { name: `${plural}.${group}`, annotations: { 'api-approved.kubernetes.io': 'unapproved' } },
    spec: {
      group,
      scope: kind.endsWith('Class') ? 'Cluster' : 'Namespaced',
      names: { kind, plural },
      versions: [{ name: 'v1', served: true, storage: true, schema }],
    },
  };
}

/** Plays objects on one node for a few seconds. */
export function play(manifests: readonly object[], story: Partial<Record<keyof Story, unknown>> = {}): RunOutcome {
  const cluster = { nodes: 1, ...(story.cluster as object) };
  const text = JSON.stringify({ name: 'a', end: '12s', ...(manifests.length > 0 && { manifests }), ...story, cluster });
  return playStory(parseStory(text, { file: 'a.yaml', folder: '' }), silentReporter);
}

/** Returns the names of the items that a run has assumed, without those of images. */
export function itemsOf({ assumptions }: RunOutcome): string[] {
  return assumptions
    .filter(({ name }) => name !== 'unknown-images' && name !== 'catalogue-images')
    .flatMap(({ items }) => items.map(({ name }) => name));
}

/** Returns the text of one assumption of a run. */
export function textOf({ assumptions }: RunOutcome, name: string): string | undefined {
  return assumptions.find((one) => one.name === name)?.text;
}
