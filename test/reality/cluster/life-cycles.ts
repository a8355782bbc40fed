/** Stories in which the pause container, a business container, the runtime or the kubelet dies in each stage of a pod. */

import { type ClusterStory, nodesWithSpare, storyOf } from './stories.ts';

const started = (count: number) => ({ when: { event: { reason: 'Started', count: `>= ${count}` } } });
const ready = { when: { ready: 'all' } };
const crashWeb = { crash: { pod: 'web', container: 'web' } };

/** The steps that lead into each stage. It then lasts for at least 5 s. */
const stages = {
  'init container': [started(1)],
  'postStart hook': [started(2)],
  'before readiness': [started(2)],
  ready: [ready],
  'back-off': [ready, crashWeb, started(3), { after: '2s', ...crashWeb }, { after: '1s' }],
  'preStop hook': [ready, { after: '2s', delete: { pod: 'web' } }],
};

type Stage = keyof typeof stages;

function faultsIn(stage: Stage): Record<string, object> {
  const container = stage === 'init container' ? 'init' : 'web';
  return {
    'pause container': { crash: { pod: 'web', container: 'pause' } },
    ...(stage !== 'back-off' && { container: { crash: { pod: 'web', container } } }),
    runtime: { crash: { node: 'node-2', component: 'container-runtime' }, for: '6s' },
    kubelet: { crash: { node: 'node-2', component: 'kubelet' }, for: '6s' },
  };
}

/** Returns a story for each stage and each victim. */
export function lifeCycleStories(): ClusterStory[] {
  return (Object.keys(stages) as Stage[]).flatMap((stage) =>
    Object.entries(faultsIn(stage)).map(([victim, fault]) => {
      const end = stage === 'preStop hook' ? { when: { pods: { count: 0 } } } : ready;
      const steps = [...stages[stage], { after: '2500ms', ...fault }, { after: '12s', ...end }, { after: '2s' }];
      return storyOf(`life cycle: ${stage}, ${victim}`, { ...podFor(stage), story: steps });
    }),
  );
}

function podFor(stage: Stage) {
  const initMs = stage === 'init container' ? 5500 : 2500;
  const startupMs = stage === 'before readiness' ? 6000 : 2500;
  const env = (values: Record<string, number>) =>
    Object.entries(values).map(([name, ms]) => ({ name, value: `${ms}ms` }));
  const web = {
    name: 'web',
    image: 'images.invalid/web:1',
    ports: [{ containerPort: 8080 }],
    env: env({ STARTUP: startupMs, LATENCY: 10 }),
    readinessProbe: { tcpSocket: { port: 8080 }, periodSeconds: 2 },
    lifecycle: {
      ...(stage === 'postStart hook' && { postStart: { sleep: { seconds: 6 } } }),
      preStop: { sleep: { seconds: stage === 'preStop hook' ? 6 : 3 } },
    },
  };
  const init = { name: 'init', image: 'images.invalid/task:1', env: env({ DURATION: initMs }) };
  const spec = { dnsPolicy: 'Default', initContainers: [init], containers: [web] };
  return {
    nodes: nodesWithSpare,
    programs: { task: { startupMs: 0, exitAfterMs: initMs }, web: { startupMs } },
    manifests: [{ apiVersion: 'v1', kind: 'Pod', metadata: { name: 'web' }, spec }],
  };
}
