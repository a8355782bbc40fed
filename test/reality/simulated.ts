/** Plays a scenario in Troupe, as a story. */

import { stringify } from 'yaml';
import type { Recorder } from '../../engine/core/recorder.ts';
import { runOnce } from '../../lab/runs/trial/run-once.ts';
import { quantileMs } from '../../protocol/latency-buckets.ts';
import { parseStory } from '../../story/parse-story.ts';
import { type ResponseTimes, type Scenario, timeoutMs } from './scenario.ts';

export const silentReporter = { begin: () => {}, line: () => {}, table: () => {}, end: () => {} };

function play(scenario: Scenario, recorder: Recorder = {}) {
  const story = parseStory(stringify(storyOf(scenario)), { file: `${scenario.name}.yaml`, folder: '' }, { seed: 1 });
  const observers = [{ begin: () => recorder }];
  const { outcome, error } = runOnce(story, silentReporter, { isWatched: false, observers });
  if (outcome === undefined) throw error;
  return outcome;
}

/**
 * Returns when Troupe sends the requests of a scenario, in ms after the first. The real client sends at the same times:
 * on a busy server, other random times alone move a quantile by more than 15 %.
 */
export function sendTimesOf(scenario: Scenario): number[] {
  const times: number[] = [];
  let generator: string | undefined;
  play(scenario, {
    spawned: ({ kind, address }) => {
      if (kind === 'traffic') generator = address;
    },
    // With each request, the generator draws the time until the next.
    randomDrawn: (address, _, atMs) => {
      if (address === generator) times.push(atMs);
    },
  });
  return times.map((atMs) => Number((atMs - (times[0] as number)).toFixed(1)));
}

/** Returns the response times of a scenario in Troupe. */
export function simulate(scenario: Scenario): ResponseTimes {
  const { ok, failed, latency } = sumRows(play(scenario).traffic.map(({ measured }) => measured));
  const quantile = (share: number) => Number(quantileMs(latency, share).toFixed(1));
  return { requests: ok + failed, failed, p50: quantile(0.5), p90: quantile(0.9), p99: quantile(0.99) };
}

function sumRows(rows: readonly { ok: number; failed: number; latency: Record<number, number> }[]) {
  const sum = { ok: 0, failed: 0, latency: {} as Record<number, number> };
  for (const { ok, failed, latency } of rows) {
    sum.ok += ok;
    sum.failed += failed;
    for (const [bucket, count] of Object.entries(latency))
      sum.latency[Number(bucket)] = (sum.latency[Number(bucket)] ?? 0) + count;
  }
  return sum;
}

/** Returns a container's resources. */
function resources(requestMilli?: number, limitMilli?: number): object {
  return {
    requests: { cpu: `${requestMilli ?? limitMilli ?? 1000}m` },
    ...(limitMilli !== undefined && { limits: { cpu: `${limitMilli}m` } }),
  };
}

function storyOf(scenario: Scenario): object {
  const { name, cpuMs, threads, requestMilli, limitMilli, neighbour, loss, seconds, ratePerSecond } = scenario;
  const pod = (title: string, image: string, needs: object): object => ({
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name: title, labels: { app: title } },
    spec: { containers: [{ name: title, image, ports: [{ containerPort: 80 }], resources: needs }] },
  });
  return {
    name,
    cluster: {
      nodes: [{ count: 1, capacity: { cpu: '2' } }],
      images: [
        { image: 'server', workload: { ports: [80], cpuMsPerRequest: cpuMs, concurrency: threads, latencyMs: 0 } },
        { image: 'neighbour', workload: { idleCpuMilli: (neighbour?.threads ?? 0) * 1000 } },
      ],
    },
    manifests: [
      pod('server', 'server', resources(requestMilli, limitMilli)),
      ...(neighbour === undefined ? [] : [pod('neighbour', 'neighbour', resources(neighbour.requestMilli))]),
      {
        apiVersion: 'v1',
        kind: 'Service',
        metadata: { name: 'server' },
        spec: { selector: { app: 'server' }, ports: [{ port: 80 }] },
      },
    ],
    traffic: [
      {
        name: 'requests',
        to: 'http://server',
        rate: `${ratePerSecond}/s`,
        from: '30s',
        timeout: `${timeoutMs}ms`,
        client: scenario.keepsConnections ? 'node' : 'python-requests',
      },
    ],
    ...(loss !== undefined && {
      story: [{ at: '29s', lose: { pod: 'server', message: 'packet.forward', share: `${loss * 100}%` }, for: '10m' }],
    }),
    end: `${30 + seconds}s`,
  };
}
