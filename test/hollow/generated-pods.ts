/** Generates pods, and what happens to them, for the comparison of hollow nodes with full ones. */

import * as fc from 'fast-check';
import { images } from '../../story/testing/small-stories.ts';

/** The images of these pods. Each program ends long before a change, or not at all. */
export const describedImages = [
  ...images({
    slow: { launchMs: 4000, startupMs: 6000 },
    task: { exitAfterMs: 3000 },
    failing: { exitAfterMs: 3000, exitCode: 3 },
    stubborn: { onSigterm: 'ignore' },
    abrupt: { onSigterm: 'exit' },
    unstartable: { launchErrorRate: 1 },
    root: { user: '0' },
    nobody: { user: '65534' },
    large: { memoryBytes: 900e6 },
  }),
  { image: 'example.com/missing', failure: 'not-found' },
  { image: 'example.com/model', sizeBytes: 50e9 },
];

/** Mostly nothing, and else one of the values. */
const rarely = <Value>(...values: Value[]) =>
  fc.oneof({ weight: 3, arbitrary: fc.constant({}) }, { weight: 1, arbitrary: fc.constantFrom(...values) });

/** Joins the fields of several objects. */
const joined = (...parts: fc.Arbitrary<object>[]) =>
  fc.tuple(...parts).map((all) => Object.assign({}, ...all) as Record<string, unknown>);

const named = (...names: string[]) => names.map((name) => ({ image: `example.com/${name}:1` }));
const shell = (script: string) => ({ image: 'busybox:1.36', command: ['sh', '-c', script] });
const badProgram = fc.constantFrom(...named('missing', 'model', 'Invalid', 'unstartable', 'failing'), shell('exit 2'));
const mostly = (...values: object[]) => fc.oneof({ weight: 5, arbitrary: fc.constantFrom(...values) }, badProgram);
const tcp = { tcpSocket: { port: 'own' } };

const checks = [
  rarely({ imagePullPolicy: 'Never' }, { imagePullPolicy: 'Always' }),
  rarely({ securityContext: { runAsNonRoot: true } }, { securityContext: { runAsNonRoot: true, runAsUser: 0 } }),
];
const server = joined(
  mostly(...named('web', 'slow', 'stubborn', 'abrupt', 'root', 'nobody', 'task')),
  ...checks,
  fc.constant({ resources: { requests: { cpu: '500m', memory: '64Mi' } } }),
  rarely({ resizePolicy: [{ resourceName: 'cpu', restartPolicy: 'RestartContainer' }] }),
  rarely({ lifecycle: { preStop: { sleep: { seconds: 2 } } } }),
);
const probes = rarely<object>(
  { startupProbe: { ...tcp, initialDelaySeconds: 300 } },
  { startupProbe: { ...tcp, periodSeconds: 4 }, readinessProbe: tcp },
  { readinessProbe: { ...tcp, initialDelaySeconds: 3 } },
);
/** A probe of a shell would fail, since nothing listens there. */
const probed = joined(server, probes).map(
  ({ startupProbe, readinessProbe, ...rest }): Record<string, unknown> =>
    rest.command === undefined ? { ...rest, startupProbe, readinessProbe } : rest,
);
const main = fc.oneof({ weight: 4, arbitrary: probed }, fc.constantFrom(shell('sleep 4; exit 3'), shell('sleep 999')));
const init = fc.oneof(
  joined(mostly(...named('task', 'web'), shell('sleep 2')), ...checks),
  // A sidecar that ends together with a main container would be a race.
  probed.filter(({ image }) => !/task|failing/.test(String(image))).map((one) => ({ ...one, restartPolicy: 'Always' })),
);

const portsOf = (containerPort: number) => [{ name: 'own', containerPort }];

/** What a hollow node does not simulate, with the field that the run has to name. */
const troubles = {
  readinessProbe: { readinessProbe: { tcpSocket: { port: 81 } } },
  livenessProbe: { livenessProbe: { tcpSocket: { port: 81 } } },
  postStart: { lifecycle: { postStart: { exec: { command: ['false'] } } } },
  envFrom: { envFrom: [{ configMapRef: { name: 'absent' } }] },
  valueFrom: { env: [{ name: 'A', valueFrom: { secretKeyRef: { name: 'absent', key: 'a' } } }] },
  containerPort: { ports: portsOf(8001) },
  volumeMounts: { volumeMounts: [{ name: 'absent', mountPath: '/a' }] },
  'limits.memory': { image: 'example.com/large:1', command: undefined, resources: { limits: { memory: '100Mi' } } },
};

/** A pod's spec, a change that it meets, and the field in it that is not simulated. */
export const generatedPod = fc
  .record({
    containers: fc.array(main, { minLength: 1, maxLength: 2 }),
    initContainers: fc.array(init, { maxLength: 2 }),
    restartPolicy: fc.constantFrom('Always', 'OnFailure', 'Never'),
    rest: rarely<object>({ activeDeadlineSeconds: 50 }, { readinessGates: [{ conditionType: 'example.com/gate' }] }),
    change: fc.constantFrom('none', 'shrink', 'grow', 'defer', 'image', 'delete', 'crash', 'reboot'),
    trouble: fc.oneof(
      { weight: 6, arbitrary: fc.constant(undefined) },
      fc.constantFrom(...(Object.keys(troubles) as (keyof typeof troubles)[])),
    ),
  })
  .map(({ containers, initContainers, restartPolicy, rest, change, trouble }) => {
    const spec = {
      containers: containers.map((one, i) => ({
        name: `app-${i}`,
        ports: portsOf(8000 + i),
        ...one,
        ...(restartPolicy === 'Never' && { resizePolicy: undefined }),
        ...(i === 0 && trouble && troubles[trouble]),
      })),
      initContainers: initContainers.map((one, i) => ({
        name: `init-${i}`,
        ports: portsOf(9000 + i),
        ...one,
        resizePolicy: undefined,
      })),
      ...(trouble === 'volumeMounts' && { volumes: [{ name: 'absent', configMap: { name: 'absent' } }] }),
      restartPolicy,
      terminationGracePeriodSeconds: 5,
      ...rest,
    };
    return { spec, change, trouble };
  });
