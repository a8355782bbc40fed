/** Stories with a known cause: a healthy application, one or two harmful steps, and a harmless one. */

import { answerLines } from '../../../protocol/reasons/answer-lines.ts';
import { images, smallStory, workload } from '../../../story/testing/small-stories.ts';
import { readStory } from '../explain-run.ts';
import { FailedRequests } from '../failed-requests.ts';
import { otherSymptoms } from '../symptoms/trace-symptoms.ts';
import type { HarmfulSteps } from './harms.ts';
import { harmless, harmlessRollouts, object } from './steps.ts';

/** Draws a story with a harm. `draw` returns a whole number below its argument. */
export function drawStory(harm: HarmfulSteps, draw: (count: number) => number) {
  const names = ['web', 'api', 'db'];
  const name = names[draw(3)] as string;
  const { steps, says, container, program, pod, isRecreated, lastsS = 35, replicas = 1 + draw(2) } = harm(name);
  const isRolledOut =
    draw(2) === 0 &&
    !isRecreated &&
    !harm(name).replicas &&
    pod === undefined &&
    !JSON.stringify(steps).includes('flow');
  const idle = isRolledOut ? harmlessRollouts : harmless;
  const startS = (isRolledOut ? 45 : 28) + draw(4);
  const harmfulS = steps.map((_, i) => startS + 6 * i);
  // Any other comes just before the last harmful step, where it is easiest to blame. But a write needs the API.
  const stopsApi = /etcd|kube-apiserver/.test(JSON.stringify(steps[0]));
  const harmlessS = isRolledOut ? 20 : (harmfulS.at(stopsApi ? 0 : -1) as number) - 1 - draw(3);
  const timed = [
    ...steps.map((step, i) => ({ at: harmfulS[i] as number, ...step })),
    { at: harmlessS, ...idle[draw(idle.length)]?.(name) },
  ];
  const client = 'python-requests';
  const programs = names.map((one, i) => [
    one,
    {
      ports: [80],
      dependencies: names
        .slice(i + 1, i + 2)
        .map((next) => ({ target: `${next}:80`, client, timeoutMs: 1200 - 400 * i })),
      ...(one === name && program),
    },
  ]);
  const manifests = [...names, 'idle'].flatMap((one) => {
    const lifecycle = { preStop: { sleep: { seconds: 3 } } };
    const options =
      one === name
        ? { replicas, container: { lifecycle, ...container }, pod: { ...pod } }
        : { pod: { nodeName: 'node-1' }, container: { imagePullPolicy: 'IfNotPresent' } };
    const [deployment, service] = workload(one, options) as [{ spec: object }, object];
    return [
      { ...deployment, spec: { ...deployment.spec, ...(isRecreated && { strategy: { type: 'Recreate' } }) } },
      service,
    ];
  });
  const story = smallStory({
    seed: 1 + draw(1000),
    cluster: {
      nodes: 3,
      images: [
        ...images({
          ...Object.fromEntries(programs),
          leaking: { memoryGrowthBytesPerSecond: 2e7, startupMs: 3000 },
          failing: { errorRate: 0.5 },
          slow: { latencyMs: 3000 },
        }),
        { image: 'example.com/missing', failure: 'not-found' },
      ],
    },
    manifests: [object('v1', 'ConfigMap', 'settings', { data: { MODE: 'live' } }), ...manifests],
    traffic: [
      { name: 'users', to: 'http://web/', rate: '6/s', node: 'node-1', client, timeout: '2s' },
      ...timed.flatMap((step) =>
        'flow' in step ? { ...(step.flow as object), from: `${step.at}s`, until: `${step.at + 12}s` } : [],
      ),
    ],
    story: timed
      .filter((step) => !('flow' in step))
      .sort((a, b) => a.at - b.at)
      .map((step) => ({ ...step, at: `${step.at}s` })),
    end: `${startS + lastsS}s`,
  });
  return { story, says, harmfulS, harmlessS };
}

/** Runs a drawn story, and judges what `troupe trace why --no-prove` says about it. */
export function judgeStory({ story, says, harmfulS, harmlessS }: ReturnType<typeof drawStory>) {
  const run = readStory(story);
  if (run === undefined || run.outcome.stop) throw new Error(`the story has stopped: ${run?.outcome.stop?.what}`);
  const incidents = new FailedRequests(run.facts).incidents();
  const answers = [...incidents, ...otherSymptoms(run.facts, incidents).map(({ answer }) => answer)];
  const links = answers.flatMap(({ trigger, mechanism, lasted }) => [...trigger, ...mechanism, ...lasted]);
  const isNamed = (second: number) => links.some(({ event }) => event && Math.floor(event.atMs / 1000) === second);
  const mechanism = links.flatMap(({ event, text }) => (event ? [] : text)).join('\n');
  const text = answers.flatMap((answer) => answerLines(answer)).join('\n');
  return { text, isRight: harmfulS.every(isNamed) && says.test(mechanism), blamesHarmless: isNamed(harmlessS) };
}
