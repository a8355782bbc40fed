/** `troupe lab worker`: plays the seeds of labs that run with `--nats`, on all cores of this machine. */

import { hostname } from 'node:os';
import { natsOptionsOf } from '../../deploy/join/machine-keys.ts';
import type { NatsClient, NatsEvent, NatsOptions } from '../../engine/nats/nats-client.ts';
import { type MetricsAddress, metricsArgs, parseMetricsAddress } from '../live/metrics-address.ts';
import { SystemdNotifier } from '../live/systemd-notifier.ts';
import { untilSignal } from '../live/until-signal.ts';
import { type JoinLine, joinArgs, parseJoinLine, provideMachine } from '../nats/join-line.ts';
import { checkServerIsClosed } from '../nats/open-server.ts';
import { natsArgs, parseNatsOptions, secretsOf } from '../nats/options.ts';
import { defineCommand, option, under } from '../shared/cli-command.ts';
import { type CommandOutput, logArgs, runWithLog } from '../shared/command-log.ts';
import { parseDurationOption } from '../trace/units.ts';
import { jobsArg, parseJobs } from './seeds.ts';

/** The command. */
export const command = defineCommand({
  description:
    'Runs the seeds of labs that were started with --nats. On Ctrl-C it hands back unfinished seeds. Exit code: 0 stopped on request or idle, 1 failed or bad input, 2 bad usage.',
  examples: `EXAMPLES

  troupe lab worker 10.0.0.1:4222 --token …             the line of troupe cluster token worker
  troupe lab worker --nats nats://10.0.0.1:4222         with your own NATS
  troupe lab run guestbook --nats nats://10.0.0.1:4222  uses all workers there
`,
  args: {
    ...joinArgs,
    ...under('worker', {
      name: option('NAME', "The name of this worker (default: the machine's name)"),
      jobs: jobsArg,
      'idle-timeout': option('TIME', 'Exits after this long without a lab (default: never)'),
    }),
    ...natsArgs,
    ...metricsArgs,
    ...logArgs,
  },
  async run({ args }) {
    const name = args.name ?? hostname();
    const line = parseJoinLine(args, ['worker']);
    const source = line ?? parseNatsOptions(args, `troupe lab worker ${name}`);
    const cores = parseJobs(args.jobs);
    const idle = args['idle-timeout'];
    const idleMaxMs = idle === undefined ? undefined : parseDurationOption('idle-timeout', idle);
    const worker = { name, cores, idleMaxMs, source, metrics: parseMetricsAddress(args.metrics) };
    return runWithLog(args, { fields: line ? {} : { worker: name }, secrets: secretsOf(args) }, (output) =>
      untilSignal((signal) => runWorker(worker, output, signal), { log: output.log }),
    );
  },
});

/** The parsed options of a worker. */
interface WorkerOptions {
  readonly name: string;
  readonly cores: number;
  readonly idleMaxMs: number | undefined;
  readonly source: NatsOptions | JoinLine;
  readonly metrics: MetricsAddress | undefined;
}

/** Plays for labs until the signal, or until there was no lab for long. */
async function runWorker(options: WorkerOptions, output: CommandOutput, signal: AbortSignal): Promise<void> {
  // Imported only here, so that other commands of the lab start without them.
  const { connectNats } = await import('../../engine/nats/nats-client.ts');
  const { runLabWorker } = await import('../../lab/runs/workers/lab-worker.ts');
  const { checkLabRights } = await import('../../lab/runs/workers/lab-queue.ts');
  const { WorkerCounts } = await import('../../lab/runs/workers/worker-counts.ts');
  const { ProcessMonitor } = await import('../live/serve-metrics.ts');
  const { whenRevoked } = await import('../../deploy/join/join-server.ts');
  const { cores, idleMaxMs, source, metrics } = options;
  const { print } = output;
  const onEvent = ({ what, text }: NatsEvent) => (what === 'closed' ? undefined : print(text));
  const monitor = await ProcessMonitor.open(metrics, output);
  const notifier = new SystemdNotifier(process.env, output.warn);
  let client: NatsClient | undefined;
  monitor.setCheck('nats', () => (client?.isConnected === true ? undefined : 'there is no connection'));
  try {
    const machine = 'addresses' in source ? await provideMachine(source, 'worker', output, signal) : undefined;
    const { name } = machine ?? options;
    const nats = machine ? natsOptionsOf(machine, 'labs', `troupe lab worker ${name}`) : (source as NatsOptions);
    if (machine !== undefined) output.log.bind({ worker: name });
    client = await connectNats({ ...nats, signal, onEvent });
    checkServerIsClosed(client.nats, 'worker');
    const revoked = new AbortController();
    if (machine !== undefined) whenRevoked(client, nats).catch((error) => revoked.abort(error));
    await checkLabRights(client.nats);
    const counts = new WorkerCounts();
    monitor.addMetrics(() => counts.metrics());
    monitor.exportMetrics({ 'service.name': 'troupe-lab-worker', 'service.instance.id': name });
    notifier.begin();
    print(`worker ${name} is waiting for labs, with ${cores === 1 ? '1 core' : `${cores} cores`}`);
    const ending = AbortSignal.any([signal, revoked.signal]);
    await runLabWorker(client, { name, cores, signal: ending, idleMaxMs, onNotice: print, counts });
    revoked.signal.throwIfAborted();
  } catch (error) {
    // The signal came before there was a connection.
    if (client !== undefined || !signal.aborted) throw error;
  } finally {
    notifier.stop();
    await client?.close();
    await monitor.close();
  }
}
