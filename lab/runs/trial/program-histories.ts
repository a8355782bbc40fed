/** Records what users' programs have logged in a run, across their restarts, and what power cuts took from their volumes. */

import type { AppContainerState } from '../../../actors/node/container/app/state.ts';
import type { Recorder } from '../../../engine/core/recorder.ts';
import type { Engine } from '../../../engine/engine.ts';
import { pathsInContainer } from '../../../kernel/files/mounts.ts';
import type { ProgramPanic } from '../../../protocol/evidence.ts';
import { isSync } from '../../../protocol/files/changes.ts';
import { type FileLoss, survivePowerCut, writesLost } from '../../../protocol/files/power-cut.ts';
import { isReady } from '../../../protocol/kubernetes/conditions.ts';
import type { ContainerInput, VolumeWrite } from '../../../protocol/messages/container.ts';
import { isFolder } from '../../../protocol/messages/volume-files.ts';
import { changesOf } from '../../../protocol/messages/volume-log.ts';
import type { Pod } from '../../../protocol/objects.ts';
import { nodeOf, podOf } from '../../../protocol/subjects.ts';
import type { RunObserver } from '../../../story/play/run-observer.ts';

/** A text with its time, in ms since the start. */
export interface TimedLine {
  readonly atMs: number;
  readonly text: string;
}

/** The pods of one name on one node. Only users' programs have lines. */
export interface ProgramHistory {
  readonly pod: string;
  readonly node: string | undefined;
  readonly fromMs: number;
  /** Whether it is there at the end, but not ready. */
  isUnready: boolean;
  /** Whether it runs the clients of an adapter. */
  hasClients?: true;
  readonly lines: TimedLine[];
  /** The calls after which a fault has killed a container: `rename /data/new`. */
  readonly lastCalls?: TimedLine[];
  readonly panics?: ProgramPanic[];
  /** With the paths that its containers see. */
  readonly losses: FileLoss[];
}

const lineLengthMax = 300;

const keeperOf = ({ runtime, pause }: ContainerInput, volume: string) => (isFolder(volume) ? runtime : pause);

export class HistoryObserver implements RunObserver {
  readonly #histories = new Map<string, ProgramHistory>();
  readonly #containers = new Map<string, { history: ProgramHistory; input: ContainerInput; logged: number }>();
  /** The writes that no keeper has got, with their senders. A power cut loses those that are on their way too. */
  readonly #unkept = new Map<VolumeWrite['body'], ContainerInput>();

  get histories(): ProgramHistory[] {
    return [...this.#histories.values()];
  }

  begin(engine: Engine): Recorder {
    const nowMs = () => engine.now() - engine.epochMs;
    const started = new Set<string>();
    return {
      spawned: ({ address, kind }) => kind === 'container' && started.add(address),
      stepped: (address) => {
        if (!started.has(address) && !this.#containers.has(address)) return;
        if (engine.summarizeActor(address) === undefined) return;
        const { input, plan, log = [] } = engine.selfOf(address).state as AppContainerState;
        if (started.delete(address)) this.#add(address, input, nowMs());
        const container = this.#containers.get(address);
        if (container === undefined || (plan?.workload.program ?? plan?.workload.clients) === undefined) return;
        if (plan?.workload.clients) container.history.hasClients = true;
        for (const line of log.slice(container.logged))
          if ('text' in line) container.history.lines.push({ atMs: nowMs(), text: line.text.slice(0, lineLengthMax) });
        container.logged = log.length;
      },
      sent: ({ type, from, body }) => {
        const sender = type === 'volume.write' ? this.#containers.get(from) : undefined;
        if (sender !== undefined) this.#unkept.set(body as VolumeWrite['body'], sender.input);
      },
      delivered: ({ body }, receiver) => {
        const write = body as VolumeWrite['body'];
        const input = this.#unkept.get(write);
        if (input !== undefined && receiver === keeperOf(input, write.volume)) this.#unkept.delete(write);
      },
      diskFound: (address) => {
        for (const [write, input] of this.#unkept) {
          if (address !== input.runtime) continue;
          const changes = changesOf(write).flatMap((change) =>
            isSync(change) ? [] : { change, ageMs: 0, isWhole: !write.batch },
          );
          this.#addLosses(
            keeperOf(input, write.volume),
            write.volume,
            survivePowerCut({}, changes, () => 0),
          );
          this.#unkept.delete(write);
        }
      },
      reported: (address, evidence) => {
        const { lastCalls, panics } = this.#containers.get(address)?.history ?? {};
        if (evidence.type === 'container.killed-after-call') lastCalls?.push({ atMs: nowMs(), text: evidence.call });
        if (evidence.type === 'program.panicked') panics?.push(evidence);
      },
      logged: (address, _level, message, fields) => {
        if (message === writesLost) this.#addLosses(address, fields?.volume as string, fields?.losses as FileLoss[]);
      },
    };
  }

  end(engine: Engine): void {
    for (const [address, { history }] of this.#containers) {
      const worker = podOf(address) ?? '';
      if (engine.summarizeActor(worker) !== undefined)
        history.isUnready = !isReady((engine.selfOf(worker).state as { pod: Pod }).pod);
    }
  }

  #add(address: string, input: ContainerInput, fromMs: number): void {
    const { pod } = input;
    const node = nodeOf(address);
    const start = () => ({ pod, node, fromMs, isUnready: false, lines: [], lastCalls: [], panics: [], losses: [] });
    this.#containers.set(address, {
      history: this.#histories.getOrInsertComputed(`${input.namespace} ${pod} ${node}`, start),
      input,
      logged: 0,
    });
  }

  #addLosses(keeper: string, volume: string, losses: readonly FileLoss[]): void {
    const users = [...this.#containers.values()].filter(({ input }) => keeperOf(input, volume) === keeper);
    for (const loss of losses) {
      const [user] = users.flatMap(({ history, input }) =>
        pathsInContainer(input.config, volume, loss.path).map((path) => ({ history, path })),
      );
      const known = user?.history.losses.find(({ path }) => path === user.path);
      if (known === undefined) user?.history.losses.push({ ...loss, path: user.path });
      else
        Object.assign(known, {
          writes: known.writes + loss.writes,
          bytes: known.bytes + loss.bytes,
          undone: [...known.undone, ...loss.undone],
        });
    }
  }
}
