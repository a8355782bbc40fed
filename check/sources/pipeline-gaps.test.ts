/** Files that a pipeline would still fill in, decrypt or convert. */
// biome-ignore-all lint/suspicious/noTemplateCurlyInString: they are the placeholders under test.

import { describe, expect, test } from 'vitest';
import { valueAt } from '../../cluster/manifests/field-path.ts';
import { textOf, workload } from '../../story/application/testing/small-applications.ts';
import { read } from './testing/small-files.ts';

const deployment = ({ spec = '', image = 'shop:1', version = 'apps/v1', container = '' }) => `apiVersion: ${version}
kind: Deployment
metadata:
  name: shop
spec:
${spec}
  selector: { matchLabels: { app: shop } }
  template:
    metadata: { labels: { app: shop } }
    spec:
      containers:
        - name: shop
          image: ${image}
${container}
`;
const fieldOf = ({ manifests }: ReturnType<typeof read>, field: string, kind = 'Deployment') =>
  valueAt(manifests.find(({ object }) => object.kind === kind)?.object, field);
const container = 'spec.template.spec.containers[0]';

test.each([
  ['redis:${TAG}', 'redis:some-tag'],
  ['redis:$(TAG)', 'redis:some-tag'],
  ['redis:$TAG', 'redis:some-tag'],
  ['redis:${TAG:-7}', 'redis:7'],
  ['"redis:"', 'redis:some-tag'],
  ['redis@${DIGEST}', 'redis:some-tag'],
  ['{{ registry }}/redis:{{ .Tag }}', 'some-registry/redis:some-tag'],
  ['redis:<%= sha %>', 'redis:some-sha'],
  ['nginx:1.16.0', 'some-default'],
  ['nginx:1.16.1', 'nginx:1.16.1'],
  ['IMAGE_PLACEHOLDER', 'some-image:some-tag'],
])('the image %s is played as %s', (image, played) => {
  const found = read({ 'a.yaml.tpl': deployment({ image }) });
  expect([fieldOf(found, `${container}.image`), found.gaps.openValues]).toEqual([played, []]);
});

test('the variables of a shell and of Kubernetes stay', () => {
  const found = read({
    'a.yaml': deployment({
      container: "          args: ['echo ${A} $(B)']\n          env: [{ name: A, value: $(B) }]",
    }),
  });
  expect(fieldOf(found, container)).toMatchObject({ args: ['echo ${A} $(B)'], env: [{ value: '$(B)' }] });
});

test('a value that matters is open, and one that cannot is left out', () => {
  const found = read({
    'a.yaml': deployment({
      spec: '  replicas: ${PODS}',
      container: '          resources: { limits: { cpu: "${CPU}" } }',
    }),
  });
  expect(found.gaps.openValues).toEqual([
    { workload: { name: 'shop' }, field: 'spec.replicas', placeholder: '${PODS}', played: 1 },
  ]);
  expect(fieldOf(found, `${container}.resources`)).toEqual({ limits: {} });
});

test('a placeholder gets the value that a selector in another file has for it', () => {
  const [, service] = workload('shop');
  const found = read({
    'a.yaml': deployment({}).replaceAll('app: shop', 'app: "${APP}"'),
    'b.yaml': textOf(service ?? {}),
  });
  expect(found.application.services).toMatchObject([{ workloads: ['shop'] }]);
});

describe('a template with branches', () => {
  const branches = (condition: string, [first, second, end]: string[]) =>
    deployment({ spec: `${first?.replace('C', condition)}\n  replicas: 3\n${second}\n  replicas: 2\n${end}` });
  const go = ['{{- if C }}', '{{ else }}', '{{ end }}'];
  const erb = ['<% if C %>', '<% else %>', '<% end %>'];

  test.each([
    ['a.yaml', 'eq .ENV .PROD_ENV', go, 3],
    ['a.yaml', 'ne .ENV "prod"', go, 2],
    ['a.yaml', 'not (eq .ENV "staging")', go, 3],
    ['a.yaml', 'or (eq .ENV "uat") (eq .ENV "prod")', go, 3],
    ['a.yaml.erb', "stage == 'production'", erb, 3],
    ['staging/a.yaml.erb', "stage == 'production'", erb, 2],
    ['a.yaml.j2', "env != 'dev'", ['{% if C %}', '{% else %}', '{% endif %}'], 3],
  ])('%s takes its side of %s', (file, condition, syntax, replicas) => {
    expect(fieldOf(read({ [file]: branches(condition, syntax) }), 'spec.replicas')).toBe(replicas);
  });

  test.each(['.Large', 'and (eq .ENV "prod") .Large', 'eq .Size "large"'])('is not read with %s', (condition) => {
    const { gaps } = read({ 'a.yaml': branches(condition, go), 'b.yaml': textOf(workload('other')) });
    expect(gaps.unread).toMatchObject([
      { position: { file: 'a.yaml', line: 6 }, fix: expect.stringMatching(/check -$/) },
    ]);
  });

  test('may include variables from elsewhere, but not probes', () => {
    const including = (field: string) =>
      read({ 'a.yaml': deployment({ container: `          ${field}\n{{ file .MORE | indent 12 }}` }) }).gaps.unread;
    expect([including('env:').length, including('readinessProbe:').length]).toEqual([0, 1]);
  });
});

test('encrypted Secrets keep their keys, and encrypted files are named', () => {
  const secret = {
    apiVersion: 'v1',
    kind: 'Secret',
    metadata: { name: 'a' },
    data: { a: 'ENC[x]', b: null },
    sops: {},
  };
  const found = read({ 'a.yaml': deployment({}), 'b.yaml': textOf(secret), 'c.yaml': '\0GITCRYPT\0x' });
  expect([fieldOf(found, 'data', 'Secret'), found.gaps.warnings]).toEqual([{ a: '', b: '' }, []]);
  expect(found.notes).toContainEqual(expect.stringMatching(/encrypted.*c.yaml/));
});

test('removed versions and unknown fields are warnings, and autoscaling/v1 is valid', () => {
  const paths = [{ backend: { serviceName: 'shop', servicePort: 80 } }];
  const metadata = { name: 'shop' };
  const scaleTargetRef = { apiVersion: 'apps/v1', kind: 'Deployment', name: 'shop' };
  const found = read({
    'a.yaml': deployment({ version: 'extensions/v1beta1', spec: '  priorityClassName: a' }),
    'b.yaml': textOf(
      workload('shop').slice(1),
      {
        apiVersion: 'extensions/v1beta1',
        kind: 'Ingress',
        metadata,
        spec: { rules: [{ host: 'A_B', http: { paths } }] },
      },
      {
        apiVersion: 'autoscaling/v1',
        kind: 'HorizontalPodAutoscaler',
        metadata,
        spec: { scaleTargetRef, maxReplicas: 3 },
      },
    ),
  });
  expect(found.application.entries).toMatchObject([{ service: 'shop' }]);
  expect(found.gaps.warnings).toEqual(
    ['serves Deployment', 'serves Ingress', 'rules[0].host', 'no field spec.priorityClassName'].map((words) =>
      expect.stringContaining(words),
    ),
  );
});

test('a wrong type is the only mistake, also in a namespace that no file makes', () => {
  const text = deployment({ spec: '  replicas: "2"' }).replace('  name: shop', '$&\n  namespace: a');
  expect(read({ 'a.yaml': text }).mistakes).toMatchObject([{ line: 7 }]);
});

test('servers of a kind that is not played are unread', () => {
  const other = deployment({ version: 'apps.openshift.io/v1' }).replace('Deployment', 'DeploymentConfig');
  expect(read({ 'a.yaml': other, 'b.yaml': textOf(workload('db')) }).gaps.unread).toMatchObject([{ name: 'shop' }]);
});

test('a pod that runs once, and the gateway and control plane of a mesh, are not the application', () => {
  const spec = { restartPolicy: 'Never', containers: [{ name: 'a', image: 'a' }] };
  const defaultBackend = { service: { name: 'shop', port: { number: 80 } } };
  const { application } = read({
    'a.yaml': textOf(
      workload('shop'),
      workload('edge', { image: 'istio/proxyv2:1', type: 'LoadBalancer' }),
      workload('istiod', { image: 'istio/pilot:1' }),
      { apiVersion: 'v1', kind: 'Pod', metadata: { name: 'migrate' }, spec },
      { apiVersion: 'networking.k8s.io/v1', kind: 'Ingress', metadata: { name: 'a' }, spec: { defaultBackend } },
    ),
  });
  expect(application.workloads.map(({ role }) => role)).toEqual(['server', 'server', 'telemetry']);
  expect(application.entries.map(({ service }) => service)).toEqual(['shop']);
});

test('two templates of Jobs may have the same name', () => {
  const job = (image: string) => {
    const template = { spec: { restartPolicy: 'Never', containers: [{ name: 'a', image }] } };
    return textOf({ apiVersion: 'batch/v1', kind: 'Job', metadata: { name: '__NAME__' }, spec: { template } });
  };
  expect(read({ 'a.yaml': deployment({}), 'b.tmpl': job('b'), 'c.tmpl': job('c') }).mistakes).toEqual([]);
});

test('an unknown field does not hide that a required one is missing', () => {
  const { mistakes } = read({ 'a.yaml': deployment({}).replace('containers:', 'contaners:') });
  expect(mistakes).toMatchObject([{ what: expect.stringContaining('containers: Required value') }]);
});
