/** Runs the processes of one Node.js program. */

import { kernelRelease, usualMachine } from '../../../actors/node/container/app/proc-files.ts';
import { mountPointsOf } from '../../../kernel/files/mounts.ts';
import { reportOmission } from '../../../protocol/assumptions.ts';
import { initialApiClient } from '../../api/api-client.ts';
import type { Frame } from '../../process/network/frames.ts';
import { initialState } from '../../process/process-state.ts';
import { type Runtime, step } from '../../process/steps.ts';
import type { ProcessSetup } from '../channel.ts';
import { isBelowImage } from '../image/image-format.ts';
import { type NodeCommandLine, parseCommandLine } from './command-line.ts';
import type { OpenImage } from './open-image.ts';
import { ffiPath, RealProcess } from './real-process.ts';
import { initialSockets } from './sockets.ts';
import type { NodeProcess, NodeState } from './state.ts';
import { NodeStep } from './step.ts';

/** Node would choose it by the memory of the real machine. */
const heapFlag = '--max-old-space-size=2048';
/** The variables that Node reads as it starts, and that reach nothing outside the process. */
const earlyVariables = ['TZ', 'LANG', 'LC_ALL', 'NODE_DEBUG', 'NODE_NO_WARNINGS', 'NODE_PENDING_DEPRECATION'];

export class NodeRuntime implements Runtime<NodeState> {
  /** The process says itself when its timers are due. */
  readonly sleepMsMin = 0.001;
  readonly #image: () => OpenImage;

  constructor(image: () => OpenImage) {
    this.#image = image;
  }

  start(process: NodeProcess): void {
    const image = this.#image();
    const { config } = process.input;
    const directory = config.workingDir ?? image.index.directory;
    const line = parseCommandLine(image, [process.argv0, ...process.args], {
      directory,
      nodeOptions: process.env.NODE_OPTIONS ?? '',
    });
    const early = Object.entries(process.env).filter(([name, value]) => earlyVariables.includes(name) && value !== '');
    const env = { TZ: 'UTC', LANG: 'C', ...Object.fromEntries(early) };
    const memory = new RealProcess({ flags: [heapFlag, ...line.flags], env, image: image.descriptor });
    process.actor.own(memory);
    const state = initialState(process);
    process.state = {
      memory,
      ...state,
      sockets: initialSockets(state),
      api: { ...initialApiClient(), lacksPings: true },
    };
    process.takeOverLog();
    reportOmission(process.actor, { name: 'node', subject: image.name });
    for (const what of line.omissions) process.notSimulated(what);
    new NodeStep(process, image).run([], setupOf(process, line, directory));
    step(this, process);
  }

  run(process: NodeProcess, frames: readonly Frame[]): void {
    new NodeStep(process, this.#image()).run(frames);
  }
}

function setupOf(process: NodeProcess, line: NodeCommandLine, directory: string): ProcessSetup {
  const { input, env, hostname, ip, user } = process;
  const { cores, memoryBytes } = input.machine ?? usualMachine;
  const { cpuLimitMilli = Number.POSITIVE_INFINITY, memoryLimitBytes = 0 } = input.config.resources;
  const mounts = mountPointsOf(input.config).map(({ path }) => path);
  const { script, args, execArgv, required, imported, isInit } = line;
  return {
    argv: [script, ...args],
    execArgv,
    required,
    imported,
    isInit,
    directory,
    env,
    hostname,
    ip,
    user,
    kernelRelease,
    uptimeMs: process.monotonic(),
    memoryBytes,
    memoryLimitBytes,
    isAdapter: process.workload.clients !== undefined && process.workload.clients.adapter === undefined,
    cores: Math.ceil(cores),
    coresMax: Math.max(1, Math.min(Math.ceil(cores), Math.floor(cpuLimitMilli / 1000))),
    ownPaths: [...mounts, ...process.listFiles()].filter(isBelowImage),
    seed: Array.from({ length: 4 }, () => Math.floor(process.random() * 2 ** 32)),
    ffiPath: ffiPath(),
  };
}
