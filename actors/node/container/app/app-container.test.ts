/** Tests of an app container's plan, memory, calls and life cycle. */

import { describe, expect, test } from 'vitest';
import { testActor } from '../../../../engine/actor-test-kit.ts';
import type { ContainerProgram } from '../../../../protocol/container-program.ts';
import type { ProcessInspect, ProcessStart, SignalSend } from '../../../../protocol/messages/container.ts';
import type { ContainerConfig } from '../../../../protocol/messages/cri.ts';
import { commandOf, planCommand, planProcess, scriptPlan } from '../../../programs/process-plan.ts';
import { simulateCommand } from '../../../programs/shell/testing/simulate-command.ts';
import { nextDependency, targetOf } from '../../../programs/workload/dependency.ts';
import { exponential } from '../../../programs/workload/described-workload.ts';
import { container } from './actor.ts';
import { bytesAt, changeGrowthRate, crossesAt } from './growth.ts';

function config(change: Partial<ContainerConfig> = {}): ContainerConfig {
  return { name: 'web', attempt: 0, image: 'web', env: {}, ports: [{ containerPort: 80 }], resources: {}, ...change };
}

describe('the plan of a process', () => {
  const plan = (change: Partial<ContainerConfig>, image = {}) => {
    const argv = commandOf(config(change));
    const { end = 'serves', atMs, exitCode } = argv === undefined ? {} : simulateCommand(argv);
    return end === 'serves' ? planProcess(config(change), image, atMs) : { ...scriptPlan, endsAfterMs: atMs, exitCode };
  };

  test('is its image’s program on its declared ports', () => {
    expect(plan({})).toMatchObject({
      startupMs: 500,
      endsAfterMs: Number.POSITIVE_INFINITY,
      ports: [80],
      handlesTerm: true,
    });
    expect(plan({}, { startupMs: 5, exitAfterMs: 70, exitCode: 2, ports: [1, 2] })).toMatchObject({
      startupMs: 5,
      endsAfterMs: 70,
      exitCode: 2,
      ports: [1, 2],
    });
  });

  test('is the simulated command if there is one, which serves nothing', () => {
    expect(plan({ command: ['sleep', '60'] })).toMatchObject({ endsAfterMs: 60_000, ports: [], handlesTerm: false });
    expect(plan({ args: ['/bin/sh', '-c', 'exit 4'] })).toMatchObject({ endsAfterMs: 0, exitCode: 4 });
    expect(planCommand({}, ['/bin/sleep', '1m'])).toMatchObject({ endsAfterMs: 60_000, isWhole: true });
    expect(plan({ args: ['--verbose'] })).toMatchObject({ ports: [80] });
    // Here `host` is a subcommand of the program.
    expect(plan({ args: ['host', '--nodes=3'] })).toMatchObject({ ports: [80] });
    expect(plan({ command: ['sh', '-c', 'sleep 3; exec httpd'] })).toMatchObject({ startupMs: 3500, ports: [80] });
  });

  test('is the program set for the container before anything else', () => {
    expect(plan({ command: ['sleep', '60'], workload: { startupMs: 1 } })).toMatchObject({ startupMs: 1, ports: [80] });
    const told = plan({ workload: { exitAfterMs: 70 } }, { memoryBytes: 9, exitAfterMs: 5 });
    expect(told).toMatchObject({ endsAfterMs: 70, workload: { memoryBytes: 9 } });
    const shell = { exitAfterMs: 5, exitCode: 3 };
    expect(plan({ workload: {} }, shell)).toMatchObject({ endsAfterMs: Number.POSITIVE_INFINITY });
    expect(plan({ workload: {}, isInit: true, command: ['false'] }, shell)).toMatchObject({ exitCode: 0 });
  });

  test('ends soon in an init container without a set program', () => {
    // Otherwise the pod's other containers would never start.
    expect(plan({ isInit: true })).toMatchObject({ endsAfterMs: 500, exitCode: 0 });
    expect(plan({ isInit: true, command: ['/bin/migrate'] })).toMatchObject({ endsAfterMs: 500 });
    expect(plan({ isInit: true }, { exitAfterMs: 70 })).toMatchObject({ endsAfterMs: 70 });
  });

  test('ends after a while in a Job if nothing is known about it', () => {
    // Otherwise nobody that waits for the Job, such as Helm, could go on.
    const task = { isTask: true };
    expect(plan(task)).toMatchObject({ endsAfterMs: 5000, exitCode: 0 });
    expect(plan({ ...task, command: ['/bin/migrate'] })).toMatchObject({ endsAfterMs: 5000 });
    expect(plan(task, { latencyMs: 3 })).toMatchObject({ endsAfterMs: Number.POSITIVE_INFINITY });
    expect(plan({ ...task, workload: {} })).toMatchObject({ endsAfterMs: Number.POSITIVE_INFINITY });
    expect(plan({ ...task, command: ['sleep', '60'] })).toMatchObject({ endsAfterMs: 60_000 });
  });
});

describe('memory', () => {
  test('crosses its limit exactly when it must', () => {
    const growth = { bytes: 50, bytesPerSecond: 10, sinceMs: 1000 };
    const at = crossesAt(growth, 100);
    expect(bytesAt(growth, at)).toBeGreaterThan(100);
    expect(bytesAt(growth, at - 200)).toBeLessThan(100);
    expect(crossesAt({ ...growth, bytesPerSecond: 0 }, 100)).toBe(Number.POSITIVE_INFINITY);
    expect(crossesAt(growth, undefined)).toBe(Number.POSITIVE_INFINITY);
    expect(crossesAt({ ...growth, bytes: 200 }, 100)).toBe(1000);
    expect(changeGrowthRate(growth, 3000, 0)).toEqual({ bytes: 70, bytesPerSecond: 0, sinceMs: 3000 });
  });
});

describe('a call to another Service', () => {
  test.each([
    ['redis-master:6379', 'redis-master', 6379],
    ['http://frontend.default/path', 'frontend.default', 80],
    ['https://api', 'api', 443],
    ['$(REDIS_HOST):$(REDIS_PORT)', '10.96.0.7', 6380],
    ['127.0.0.1:8080', '127.0.0.1', 8080],
  ])('%s goes to host %s and port %i', (target, host, port) => {
    expect(targetOf({ target }, { REDIS_HOST: '10.96.0.7', REDIS_PORT: '6380' })).toMatchObject({ host, port });
  });

  test('is made only for its paths, and for health checks only if it says so', () => {
    const workload = { dependencies: [{ target: 'a' }, { target: 'b', onPath: '/api' }] };
    expect(nextDependency(workload, 0, '/', false)).toBe(0);
    expect(nextDependency(workload, 1, '/', false)).toBe(-1);
    expect(nextDependency(workload, 1, '/api/x', false)).toBe(1);
    expect(nextDependency(workload, 0, '/healthz', true)).toBe(-1);
    expect(nextDependency(workload, 0, '/api', true)).toBe(1);
  });
});

test('exponential random times are -ln(1 - u)', () => {
  for (const u of [0, 1e-9, 0.1, 0.5, 0.9, 0.999999]) expect(exponential(u)).toBeCloseTo(-Math.log(1 - u), 12);
});

describe('an app container', () => {
  const set = (change: Partial<ContainerConfig> = {}, workload: ContainerProgram = {}) =>
    testActor(container, {
      address: 'c.node.n1.pod.u.container.web',
      input: {
        runtime: 'c.node.n1.runtime',
        pause: 'c.node.n1.pod.u.pause',
        dns: 'c.master.dns',
        containerId: 'id1',
        namespace: 'default',
        pod: 'a',
        hostname: 'a',
        ip: '10.244.1.2',
        config: config(change),
        logMaxBytes: 10_000,
        workload: { shutdownMs: 2000, ...workload },
      },
    });

  test('is created, starts, runs, stops and exits, and keeps its exit status until it is reaped', () => {
    const s = set();
    expect(s.state).toBe('created');
    s.ask<ProcessStart>('process.start', { containerId: 'id1' });
    expect(s.matches('alive.program.starting')).toBe(true);
    const memory = { bytes: 24 * 1024 * 1024, bytesPerSecond: 0, sinceMs: 500 };
    expect(s.takeOne('process.started').body).toEqual({ containerId: 'id1', startedAt: s.now, memory });
    s.advance(500);
    expect(s.matches('alive.program.running.serving')).toBe(true);
    expect(s.takeOne('port.listen').body).toEqual({ port: 80, container: 'web', containerId: 'id1' });
    s.ask<SignalSend>('signal.send', { containerId: 'id1', signal: 'SIGTERM' });
    expect(s.matches('alive.program.stopping')).toBe(true);
    s.takeOne('port.close');
    s.advance(2000);
    expect(s.state).toBe('exited');
    const ended = { containerId: 'id1', state: 'exited', exitCode: 0, reason: 'Completed', finishedAt: s.now };
    expect(s.takeOne('process.exited')).toMatchObject({ to: 'c.node.n1.runtime', body: ended });
    s.advance(5000);
    s.takeOne('process.exited');
    s.ask<ProcessInspect>('process.inspect', undefined);
    expect(s.takeOne('process.inspected').body).toMatchObject(ended);
  });

  test.each([
    [{ exitAfterMs: 60_000 }, 143],
    [{ taskMs: 60_000 }, 143],
    [{ taskCpuMs: 60_000 }, 143],
    [{ exitAfterMs: 60_000, exitCode: 1, onSigterm: 'finish' }, 0],
    [{ taskMs: 60_000, onSigterm: 'finish' }, 0],
    [{ taskCpuMs: 60_000, onSigterm: 'finish' }, 0],
  ] as const)('with %j exits with %i if it is stopped before its work is done', (program, exitCode) => {
    const s = set({ isTask: true }, program);
    s.ask<ProcessStart>('process.start', { containerId: 'id1' });
    s.ask<SignalSend>('signal.send', { containerId: 'id1', signal: 'SIGTERM' });
    s.advance(2000);
    expect(s.takeOne('process.exited').body).toMatchObject({
      exitCode,
      reason: exitCode === 0 ? 'Completed' : 'Error',
    });
  });

  test('ignores signals for an earlier container of the same name', () => {
    const s = set();
    s.ask<ProcessStart>('process.start', { containerId: 'id0' });
    expect(s.state).toBe('created');
    s.ask<ProcessStart>('process.start', { containerId: 'id1' });
    s.ask<SignalSend>('signal.send', { containerId: 'id0', signal: 'SIGKILL' });
    expect(s.matches('alive')).toBe(true);
  });

  test('requests its port until it gets a reply, however long that takes', () => {
    const s = set();
    s.ask<ProcessStart>('process.start', { containerId: 'id1' });
    s.advance(3_600_000);
    s.take();
    s.advance(5000);
    s.answer(s.takeOne('port.listen'), 'port.listening', { port: 80 });
    s.advance(5000);
    expect(s.take()).toEqual([]);
  });

  test('sets no timer and sends no messages if it has nothing to do', () => {
    const s = set();
    s.ask<ProcessStart>('process.start', { containerId: 'id1' });
    s.advance(500);
    s.answer(s.takeOne('port.listen'), 'port.listening', { port: 80 });
    s.take();
    expect(s.engine.nextAt()).toBe(Number.POSITIVE_INFINITY);
  });
});
