/** Three hosts with their agents in virtual time, on which a story plays as on a live cluster. */

import type { ClusterPart } from '../../../cluster/cluster-part.ts';
import type { ClusterSpec } from '../../../cluster/cluster-spec.ts';
import { hasFailed, superviseProcesses } from '../../../cluster/supervisor.ts';
import { type JoinedHost, JoinedHosts } from '../../../cluster/testing/joined-hosts.ts';
import { HostFaults } from '../../../faults/commands/host-faults.ts';
import { makeInventory } from '../../../faults/make-inventory.ts';
import type { RunOutcome } from '../../outcome.ts';
import type { PreparedStory } from '../../prepared-story.ts';
import { StoryAgent } from '../host/story-agent.ts';
import type { BlockingTransport } from '../runner/host-link.ts';
import { type LiveReporter, type LiveStoryOptions, playOnHosts } from '../runner/play-on-hosts.ts';

type Listener = Partial<Pick<LiveReporter, 'begin' | 'block' | 'loseHost'>>;

/** The hosts a, b and c. They share the nodes and the replicas in turn. */
export class VirtualSite implements BlockingTransport {
  readonly hosts = ['a', 'b', 'c'];
  /** Small, so that answers have several parts. */
  readonly partBytes = 20_000;
  readonly joined: JoinedHosts;
  readonly agents = new Map<string, StoryAgent>();
  /** The timeline and the warnings of all stories. */
  readonly lines: string[] = [];
  /** The hosts that get no requests. */
  readonly unreachable = new Set<string>();
  /** Called with each line of the timeline. */
  onLine: (text: string) => void = () => {};
  readonly #mishaps: { readonly atMs: number; readonly happen: () => void }[] = [];
  #passedMs = 0;

  /** The hosts in `fixed` cannot take new nodes. */
  constructor(spec: ClusterSpec, fixed: readonly string[] = []) {
    const parts = this.hosts.map((host, i): ClusterPart => {
      const own = (count: number) => [...Array(count).keys()].filter((replica) => replica % 3 === i);
      const addons = (spec.addons ?? []).flatMap(({ components }) =>
        components.map(({ token }) => [token, 1] as const),
      );
      const masters = Object.entries({
        ...Object.fromEntries(addons),
        ...spec.controlPlane,
        'metrics-server': 1,
        'cluster-autoscaler': 1,
      });
      const nodes = spec.nodes.filter((_, n) => n % 3 === i);
      return {
        host,
        nodes,
        masters: Object.fromEntries(
          masters.map(([name, count]) => [name, name === 'dns' ? (i === 0 ? [0, 1] : []) : own(count)]),
        ),
      };
    });
    this.joined = new JoinedHosts(spec);
    for (const part of parts) {
      const { engine, cluster } = makeLive(this.joined.start(part));
      const faults = new HostFaults({ engine, host: part.host, inventory: () => makeInventory(spec, parts) });
      this.agents.set(
        part.host,
        new StoryAgent({ cluster, faults, hasFixedNodes: fixed.includes(part.host), print: () => {} }),
      );
    }
    this.joined.runFor(5_000);
  }

  send(requests: readonly (readonly [string, Uint8Array])[]): (Uint8Array | undefined)[] {
    return requests.map(([host, bytes]) =>
      this.unreachable.has(host) ? undefined : this.agents.get(host)?.answer(bytes),
    );
  }

  rest(ms: number): void {
    this.joined.runFor(ms * 4);
    this.#passedMs += ms * 4;
    while ((this.#mishaps[0]?.atMs ?? Number.POSITIVE_INFINITY) <= this.#passedMs) this.#mishaps.shift()?.happen();
  }

  /** Lets something happen to the hosts, when stories have played for a time. Calls must come in the order of time. */
  at(atMs: number, happen: () => void): void {
    this.#mishaps.push({ atMs, happen });
  }

  /** Holds up the messages between a host and the others, or lets them go. The runner still reaches it. */
  holdUp(host: string, isHeldUp: boolean): void {
    for (const one of this.joined.hosts) if (one.name === host) one.isHeldUp = isHeldUp;
  }

  /** Ends the process of a host. */
  kill(host: string): void {
    this.unreachable.add(host);
    for (const one of this.joined.hosts) if (one.name === host) one.isDead = true;
  }

  /** Plays a story. @throws InputError where it cannot begin */
  play(story: PreparedStory, options: Partial<LiveStoryOptions> = {}, listener: Listener = {}): RunOutcome {
    let result: RunOutcome | undefined;
    const tell = (text: string) => {
      this.lines.push(text);
      this.onLine(text);
    };
    const ignored = { begin: () => {}, block: () => {}, loseHost: () => {}, table: () => {} };
    const end = (outcome: RunOutcome) => {
      result = outcome;
    };
    const all = { isWatched: true, keepsObjects: false, isOnNats: true, level: undefined, ...options };
    playOnHosts(story, this, { ...ignored, ...listener, line: ({ text }) => tell(text), warn: tell, end }, all);
    return result as RunOutcome;
  }

  /** Returns whether an actor lives on any host. */
  runs(address: string): boolean {
    return this.joined.hosts.some(({ engine }) => engine.processOf(address) !== '');
  }
}

/** Gives a host what only a live one has: a supervisor, a speed, a clock that can be held, and joined actors. */
function makeLive(host: JoinedHost): JoinedHost {
  const { engine, cluster } = host;
  const receives = host.receives.bind(host);
  host.receives = (subject) => receives(subject) || subject.includes(`.host.${host.name}.actor.`);
  superviseProcesses(engine, 'supervisor', { needsRestart: hasFailed });
  // It has to know the processes, which have started before it.
  for (const address of engine.actors(`${cluster.spec.name}.master.*.*`)) engine.restart(address);
  Object.defineProperty(engine, 'time', { value: { pace: { speed: 1 } } });
  let holds = 0;
  let clockMs = engine.now();
  engine.blockAt = () => {
    holds++;
    return { release: () => holds-- };
  };
  engine.runFor = (ms) => {
    clockMs += ms;
    engine.runUntil(() => holds > 0, { withinMs: clockMs - engine.now() });
  };
  return host;
}
