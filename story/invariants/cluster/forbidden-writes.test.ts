import { expect, test } from 'vitest';
import { parseStory } from '../../parse-story.ts';
import { ClusterInvariants } from '../../play/cluster-invariants.ts';
import { playStory } from '../../play/play-story.ts';
import { controller, database, service, story } from './testing/small-stories.ts';

const silentReporter = { begin: () => {}, line: () => {}, table: () => {}, end: () => {} };

/** Runs a story and returns the violations. */
function violationsOf(text: string): string[] {
  const invariants = new ClusterInvariants();
  playStory(parseStory(text, { file: 'a.yaml', folder: '' }), silentReporter, invariants);
  return invariants.violations.map(({ what }) => what);
}

/** Returns a step that applies a webhook which nobody serves, so that it refuses everything. */
const webhook = (group: string, resource: string, operation: string) => `
  - apply:
      apiVersion: admissionregistration.k8s.io/v1
      kind: ValidatingWebhookConfiguration
      metadata: { name: strict }
      webhooks:
        - name: strict.example.com
          admissionReviewVersions: [v1]
          sideEffects: None
          clientConfig: { service: { namespace: default, name: nobody } }
          rules: [{ apiGroups: ["${group}"], apiVersions: [v1], resources: [${resource}], operations: [${operation}] }]`;

test('a webhook that keeps the endpoints of a Service old violates nothing', () => {
  const steps = `${service}${controller(2)}
  - when: { ready: all }${webhook('discovery.k8s.io', 'endpointslices', 'UPDATE')}
  - delete: { pod: { matching: app=web } }`;
  expect(violationsOf(story(steps, '3m'))).toEqual([]);
});

test('a webhook that refuses the pods of a StatefulSet violates nothing', () => {
  expect(violationsOf(story(webhook('', 'pods', 'CREATE') + database, '30s'))).toEqual([]);
});

test('a controller whose binding was deleted violates nothing', () => {
  const steps = `${service}${controller(2)}
  - when: { ready: all }
  - delete: "clusterrolebinding/system:controller:endpointslice-controller"
  - { after: 1s, delete: { pod: { matching: app=web } } }`;
  expect(violationsOf(story(steps, '3m'))).toEqual([]);
});
