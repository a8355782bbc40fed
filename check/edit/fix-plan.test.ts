/** Tests what `--fix` writes, and what it prints instead. */

import { expect, test } from 'vitest';
import { filesInMemory } from '../../cluster/files/files.ts';
import { readManifestText } from '../../cluster/manifests/manifests.ts';
import type { Change } from '../../story/application/remedies/changes.ts';
import { changeOf, findingOf, reportOf } from '../output/testing/made-up-reports.ts';
import { RenderedSources } from '../targets/rendered-sources.ts';
import { planFixes } from './fix-plan.ts';
import { overlayTexts } from './patches.ts';

const deployment = (name: string) => `apiVersion: apps/v1
kind: Deployment
metadata:
  name: ${name} # ü
spec:
  template:
    spec:
      containers:
        - name: server
          readinessProbe: { exec: { command: ["true"] } }
`;
const fixedBy = (key: string, ...changes: Change[]) => findingOf(key, 1, 2, { fix: { changes, result: '' } });
const replicas = (name: string, file?: string) => changeOf(name, '', 'spec.replicas', 2, file);
const probe = (name: string, file?: string) =>
  changeOf(name, '', 'spec.template.spec.containers.0.readinessProbe', { tcpSocket: { port: 80 } }, file);

function contextOf(contents: Record<string, string | Uint8Array>, rendered: string) {
  const files = filesInMemory(contents);
  const { manifests } = readManifestText(rendered, { file: '' });
  return {
    files,
    manifests,
    application: reportOf([]).application,
    sources: new RenderedSources({ ...files, rendered: new Map([['chart', rendered]]) }),
  };
}

test.each<[string, (text: string) => Buffer]>([
  ['UTF-8 with a byte order mark', (text) => Buffer.from(`\ufeff${text}`)],
  ['UTF-16, as PowerShell writes it', (text) => Buffer.from(`\ufeff${text.replaceAll('\n', '\r\n')}`, 'utf16le')],
  ['big-endian UTF-16 without a mark', (text) => Buffer.from(text, 'utf16le').swap16()],
  ['lines that end in CR', (text) => Buffer.from(text.replaceAll('\n', '\r'))],
])('a file in %s stays so, and gets a shared change once', (_, encode) => {
  const findings = [fixedBy('pod/ui', replicas('ui')), fixedBy('drain/ui', replicas('ui'))];
  const { edits, fixed } = planFixes(findings, contextOf({ 'ui.yaml': encode(deployment('ui')) }, ''));
  expect(edits.map(({ content }) => Buffer.from(content))).toEqual([encode(`${deployment('ui')}  replicas: 2\n`)]);
  expect(fixed).toEqual(findings);
});

test('a fix of which one change cannot be written is printed as a whole, and other fixes are written', () => {
  const dumped = `${deployment('cart').replace('metadata:', 'metadata:\n  uid: a')}status: {}\n`;
  const contents = { 'ui.yaml': deployment('ui'), 'cart.yaml': dumped, 'db.yaml': deployment('db') };
  const findings = [fixedBy('pod/ui', replicas('ui'), replicas('cart')), fixedBy('pod/db', replicas('db'))];
  const { edits, patches } = planFixes(findings, contextOf(contents, Object.values(contents).join('---\n')));
  expect(edits.map(({ path }) => path)).toEqual(['db.yaml']);
  expect(patches.map(({ caption }) => caption)).toEqual([
    expect.stringMatching(/^ui.yaml .* only work together/),
    expect.stringMatching(/^cart.yaml .* a dump/),
  ]);
});

test('a Rollout gets its replicas, and the Deployment that it refers to gets the probe', () => {
  const rollout = 'kind: Rollout\nmetadata: { name: ui }\nspec:\n  workloadRef: { name: ui }\n';
  const context = contextOf({ 'ui.yaml': `${rollout}---\n${deployment('ui')}` }, '');
  const templateObject = probe('ui').object;
  const object = { ...templateObject, kind: 'Rollout' };
  const workloads = [{ name: 'ui', object, templateObject, container: 'server', role: 'server' } as const];
  const finding = fixedBy('pod/ui', { ...replicas('ui'), object }, { ...probe('ui'), object });
  const [edit] = planFixes([finding], { ...context, application: { ...context.application, workloads } }).edits;
  const probed = deployment('ui').replace('exec: { command: ["true"] }', 'tcpSocket: { port: 80 }');
  expect(new TextDecoder().decode(edit?.content)).toBe(`${rollout}  replicas: 2\n---\n${probed}`);
});

test('an overlay gets a patch with the name in its base, and its findings point to that base', () => {
  const contents = {
    'prod/kustomization.yaml':
      'namePrefix: prod-\nresources: [../base, https://example.com/x]\nreplicas: [{ name: ui, count: 1 }]',
    'base/kustomization.yaml': 'namespace: default\nresources: [all.yaml]',
    'base/all.yaml': `${deployment('db')}---\n${deployment('ui')}`,
  };
  const file = 'prod (as rendered)';
  const finding = { ...fixedBy('pod/prod-ui', replicas('prod-ui', file), probe('prod-ui', file)), position: { file } };
  const context = contextOf(contents, deployment('prod-ui'));
  const texts = overlayTexts('prod', finding.fix?.changes ?? [], context.manifests, context.sources);
  expect([...(texts ?? [])].flat().join('\n')).toMatchInlineSnapshot(`
    "prod/kustomization.yaml
    namePrefix: prod-
    resources: [../base, https://example.com/x]
    replicas: [{ name: ui, count: 2 }]
    patches:
      - path: troupe-patch.yaml
    prod/troupe-patch.yaml
    apiVersion: apps/v1
    kind: Deployment
    metadata:
      name: ui
    spec:
      template:
        spec:
          containers:
            - name: server
              readinessProbe:
                exec: null
                tcpSocket:
                  port: 80
    "
  `);
  const [moved] = context.sources.relocate(reportOf([finding])).findings;
  expect(moved?.position).toMatchObject({ file: 'base/all.yaml', line: 12 });
  expect(moved?.fix?.changes[1]?.position).toMatchObject({ file: 'base/all.yaml', line: 21 });
});

test('the findings of a chart point to their templates', () => {
  const rendered = `# Source: shop/templates/db.yaml\n${deployment('db')}---\n# Source: shop/templates/ui.yaml\n${deployment('ui')}`;
  const { sources } = contextOf(
    { 'chart/templates/ui.yaml': `{{- if .Values.ui }}\n${deployment('{{ .Values.name }}')}` },
    rendered,
  );
  const { object } = findingOf('pod/ui', 0, 0);
  const inOutput = (line: number) => ({ file: 'chart (as rendered)', line });
  expect(sources.positionOf(inOutput(14), object, ['spec', 'template', 'spec', 'containers', 0, 'lifecycle'])).toEqual({
    file: 'chart/templates/ui.yaml',
    line: 9,
  });
  expect(sources.positionOf(inOutput(2), object)).toEqual({ file: 'chart/Chart.yaml', line: 1 });
});
