/** Writes the story and the manifests for a Node.js program. It starts the program once, to learn its port. */

import { basename, relative, resolve } from 'node:path';
import type { AppContainerState } from '../../actors/node/container/app/state.ts';
import { manifestOf, packageFolderOf } from '../../cluster/extensions/node/image/layout.ts';
import { parseStory } from '../../story/parse-story.ts';
import { playStory } from '../../story/play/play-story.ts';
import { silentReporter } from '../../story/play/run-reporter.ts';
import { storyFile } from './first-files.ts';
import { yamlText } from './visited-services.ts';

const offeredPort = 8080;
const variables = [
  { name: 'NODE_ENV', value: 'production' },
  { name: 'HOST', value: '0.0.0.0' },
  { name: 'PORT', value: String(offeredPort) },
];

/** Returns the files by their paths in the folder. @throws InputError if the script cannot be loaded */
export function filesForNode(script: string, folder: string): Record<string, string> {
  const name = nameOf(script);
  const port = findPort(resolve(script));
  const path = yamlText(relative(folder, script).replace(/^(?!\.\.\/)/, './'));
  return { [storyFile]: storyOf(name, path, port), 'manifests.yaml': manifestsOf(name, port) };
}

/** Returns the name of the script's package, as one that a Service can have. */
function nameOf(script: string): string {
  const { name = '' } = manifestOf(packageFolderOf(resolve(script)));
  const words = basename(name)
    .toLowerCase()
    .slice(0, 40)
    .match(/[a-z][a-z\d]*/g);
  return words?.join('-') ?? 'app';
}

/** Returns a TCP port that the program opens within its first seconds. */
function findPort(script: string): number | undefined {
  const container = { name: 'main', image: 'example.com/app', env: variables };
  const story = {
    name: 'the first start',
    cluster: { nodes: 1, images: [{ image: container.image, workload: { node: script } }] },
    manifests: [{ apiVersion: 'v1', kind: 'Pod', metadata: { name: 'app' }, spec: { containers: [container] } }],
    end: '30s',
  };
  const ports = new Set<number>();
  playStory(parseStory(JSON.stringify(story), { file: storyFile, folder: '.' }), silentReporter, {
    begin: () => ({}),
    afterEvent(engine) {
      for (const address of engine.actors('*.node.*.pod.*.container.main')) {
        const { listeners } = engine.selfOf(address).state as AppContainerState;
        for (const port of listeners?.keys() ?? []) ports.add(port);
      }
    },
  });
  // Those of UDP are negative.
  return ports.has(offeredPort) ? offeredPort : [...ports].find((port) => port > 0);
}

function storyOf(name: string, path: string, port: number | undefined): string {
  const traffic = `
# Requests from outside. They begin when everything that was applied is ready.
traffic:
  - { name: clients, to: "http://${name}/", rate: 2/s }
`;
  return `name: ${name} starts and keeps running

cluster:
  nodes: 2
  images:
    # The program runs unchanged, with its node_modules. Add the services that it calls in the same way.
    - { image: example.com/${name}, workload: { node: ${path} } }

manifests: manifests.yaml
${port === undefined ? '' : traffic}
# troupe lab explore adds the faults. An uncaught exception is a finding.
end: 40s
expect:
  # With restarts: 0, a search would never kill the program.
  - pods: { matching: app=${name}, ready: true, count: 1 }
    say: it runs
  - panics: { count: 0 }
    say: it has thrown no uncaught exception
  - event: { reason: BackOff, count: 0 }
    say: no container keeps exiting
${port === undefined ? '' : `  - answers: http://${name}\n`}`;
}

function manifestsOf(name: string, port: number | undefined): string {
  const service = `apiVersion: v1
kind: Service
metadata: { name: ${name} }
spec: { selector: { app: ${name} }, ports: [{ port: 80, targetPort: ${port} }] }
---
`;
  const probe = `          ports: [{ containerPort: ${port} }]
          readinessProbe: { tcpSocket: { port: ${port} }, periodSeconds: 2 }
`;
  return `${port === undefined ? '' : service}apiVersion: apps/v1
kind: Deployment
metadata: { name: ${name} }
spec:
  replicas: 1
  selector: { matchLabels: { app: ${name} } }
  template:
    metadata: { labels: { app: ${name} } }
    spec:
      containers:
        - name: ${name}
          image: example.com/${name}
          # The image has no .env, so the program's settings belong here.
          env:
${variables.map((one) => `            - { name: ${one.name}, value: "${one.value}" }\n`).join('')}${port === undefined ? '' : probe}`;
}
