/** One step of a Node.js process: its calls are answered until it is idle, and then its frames are carried out. */

import { Kernel } from '../../../kernel/kernel.ts';
import { decodeBytes } from '../../../protocol/byte-text.ts';
import { ReportHandler } from '../../preload/report-handler.ts';
import { ContainerHost } from '../../process/container-host.ts';
import type { Frame } from '../../process/network/frames.ts';
import { carryOut } from '../../process/network/network.ts';
import { reportAssumedCrash, StepOutput } from '../../process/output.ts';
import { ageOf } from '../../process/process-state.ts';
import { killedCode } from '../../process/steps.ts';
import type { Notices, ProcessSetup, Questions, StepInput, TextFrame } from '../channel.ts';
import { endSilently } from './endings.ts';
import { callFiles } from './file-calls.ts';
import type { OpenImage } from './open-image.ts';
import { NodeSockets } from './sockets.ts';
import type { NodeProcess } from './state.ts';

/** After so many calls, a step checks whether the process has been busy for too long. */
const callsPerCheck = 1000;
/** What one step may send. A program that sends more never blocks. */
const sentBytesMax = 256 * 1024 * 1024;

/** Its actors end with its container. */
const onlyProcess = { hasEnded: false };

function withText(frame: Frame): TextFrame {
  return frame.body instanceof Uint8Array ? { ...frame, body: decodeBytes(frame.body) } : (frame as TextFrame);
}

export class NodeStep extends ReportHandler implements Notices, Questions {
  readonly #process: NodeProcess;
  readonly #image: OpenImage;
  readonly #output: StepOutput;
  readonly #frames: TextFrame[] = [];
  readonly #kernel: Kernel;
  readonly #sockets: NodeSockets;
  #sentBytes = 0;

  constructor(process: NodeProcess, image: OpenImage) {
    super(process, onlyProcess);
    this.#process = process;
    this.#image = image;
    this.#output = new StepOutput((what) => this.omit(what));
    this.#kernel = new Kernel(new ContainerHost(process), process.state, {
      print: (stream, bytes) => this.print(stream, decodeBytes(bytes)),
    });
    this.#sockets = new NodeSockets(process, this.#kernel, process.state.sockets);
  }

  run(frames: readonly Frame[], setup?: ProcessSetup): void {
    const process = this.#process;
    const { state } = process;
    const errorOf = (caller: number) => Math.min(0, this.#kernel.takeResult(caller) ?? 0);
    const woken = state.waits.woken.splice(0).map((caller) => [caller, errorOf(caller)] as const);
    const input: StepInput = {
      ms: ageOf(process),
      wallMs: process.now(),
      frames: [...this.#sockets.collect(), ...frames.map(withText)],
      woken,
      interleaveMs: process.interleaveMs,
      ...(setup && { setup }),
    };
    const last = this.#converse(input);
    this.#kernel.finish();
    // What a program that never blocks has sent would only be a part of what a real one sends.
    if (last.is === 'idle' || last.is === 'exit')
      for (const frame of this.#frames) if (!this.#sockets.carryOut(frame)) carryOut(process, frame);
    this.#output.log(process);
    if (last.is === 'idle') {
      state.wakeNs = last.wakeMs === null ? 0 : Math.max(1, Math.ceil(last.wakeMs * 1e6));
      return;
    }
    state.hasEnded = true;
    state.memory.release();
    if (last.is === 'exit') process.exit(last.code);
    else endSilently(process, last, this.#image);
  }

  #converse(input: StepInput) {
    const { memory } = this.#process.state;
    let message = memory.exchange(input, true);
    for (let count = 1; 'notices' in message; count++) {
      for (const [name, ...args] of message.notices) Reflect.apply(this[name], this, args);
      if (message.is !== 'asking') return message;
      const [name, ...args] = message.question;
      const answer: unknown = Reflect.apply(this[name], this, args);
      if (this.#kernel.isKilled()) return { is: 'exit', code: killedCode } as const;
      const isOverdue = (name === 'flush' || count % callsPerCheck === 0) && memory.isOverdue(0);
      message = isOverdue ? memory.interrupt(answer) : memory.exchange(answer, false);
    }
    return message;
  }

  send(frame: TextFrame): void {
    this.#sentBytes += 1000 + (frame.bytes ?? 0);
    if (this.#sentBytes <= sentBytesMax) this.#frames.push(frame);
    else this.omit('sending more than 256 MiB at one moment');
  }

  consume(stream: number, bytes: number): void {
    this.#sockets.consume(stream, bytes);
  }

  reserve(stream: number, bytes: number): number {
    return this.#sockets.reserve(stream, bytes);
  }

  file(caller: number, name: string, args: readonly unknown[]) {
    return callFiles(this.#kernel, caller, name, args);
  }

  flush(): null {
    return null;
  }

  print(stream: 'stdout' | 'stderr', text: string): void {
    this.#output.add(stream, text);
  }

  omit(what: string): void {
    this.#process.notSimulated(what);
  }

  uncaughtRefusal(what: string): void {
    reportAssumedCrash(this.#process, what);
  }
}
