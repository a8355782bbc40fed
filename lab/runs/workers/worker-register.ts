/** The workers of a lab: who may play, who has left, and what people are told about it. */

import type { CodeVersion } from '../../../engine/process/code-version.ts';
import type { Mistake } from '../../../protocol/text/input-error.ts';
import type { Trial } from '../trial/run-trial.ts';
import {
  messageFormat,
  type Platform,
  type ReportReply,
  thisPlatform,
  type WorkerAdmission,
  type WorkerRefusal,
  type WorkerReport,
} from './lab-messages.ts';
import { proofOf, type TrialProof } from './trial-proof.ts';

/** A worker without a report for this long counts as gone, in ms. */
const silentMs = 10_000;

/** The result that every worker has to get. */
interface ExpectedProof {
  readonly proof: TrialProof;
  /** Whose result it is, for people. */
  readonly owner: string;
  readonly platform: Platform;
}

/** What is settled about workers, by their IDs. Labs that follow each other with the same proof can share it. */
export class WorkerVerdicts {
  expected: ExpectedProof | undefined;
  readonly admitted = new Set<string>();
  readonly refused = new Map<string, WorkerRefusal>();
}

/** What a register decides by. */
export interface AdmissionRules {
  readonly code: CodeVersion;
  /** Returns the reply to a worker that may play. */
  readonly admit: () => WorkerAdmission;
  /** Whether every worker has to prove that it plays the same, and not only those on another platform. */
  readonly isAlwaysProven: boolean;
  /** The seed that is played as a proof, and what people call it. */
  readonly proof: { readonly seed: number; readonly name: string };
  /** Plays a seed on this machine. If that cannot, the first worker's result is the one to get. */
  readonly play: ((seed: number) => Promise<Trial>) | undefined;
  /** Called with each sentence for people. */
  readonly onNotice: (text: string) => void;
}

interface KnownWorker {
  readonly name: string;
  readonly cores: number;
  readonly reply: ReportReply;
  readonly reportedAt: number;
}

/** The workers that have reported, and the reply to each. */
export class WorkerRegister {
  readonly #rules: AdmissionRules;
  readonly #workers = new Map<string, KnownWorker>();
  readonly #verdicts: WorkerVerdicts;
  #isProving = false;

  constructor(rules: AdmissionRules, verdicts = new WorkerVerdicts()) {
    this.#rules = rules;
    this.#verdicts = verdicts;
  }

  /** The number of seeds that the admitted workers play at a time. */
  get cores(): number {
    return this.#admitted().reduce((sum, { cores }) => sum + cores, 0);
  }

  /** Whether a worker is admitted, or may be soon. */
  get hasCandidate(): boolean {
    return [...this.#workers.values()].some(({ reply }) => reply.is !== 'refused');
  }

  /** Whether all workers so far were rejected. One that was admitted and has left may come back. */
  get hasRejectedAll(): boolean {
    return this.#verdicts.refused.size > 0 && this.#verdicts.admitted.size === 0;
  }

  /** Takes a report and decides about its worker. */
  handleReport(report: WorkerReport, now: number): ReportReply {
    const { id, name, cores } = report;
    if (report.isLeaving === true) {
      this.#remove(id, 'has left');
      return { is: 'undecided' };
    }
    const before = this.#workers.get(id)?.reply;
    const { admitted, refused } = this.#verdicts;
    const reply = refused.get(id) ?? this.#decide(report);
    this.#workers.set(id, { name, cores, reply, reportedAt: now });
    if (reply.is === 'admitted' && before?.is !== 'admitted') {
      admitted.add(id);
      this.#rules.onNotice(`worker ${name} joined with ${describeCores(cores)}${this.#total()}`);
    }
    if (reply.is === 'refused' && !refused.has(id)) {
      admitted.delete(id);
      refused.set(id, reply);
      this.#rules.onNotice(`worker ${name} was rejected: it ${reply.what}; ${reply.fix}`);
    }
    return reply;
  }

  /** Forgets the workers that have not reported for long. */
  removeSilent(now: number): void {
    for (const [id, { reportedAt }] of this.#workers) {
      if (now - reportedAt > silentMs) this.#remove(id, 'stopped responding; other workers take over its seeds');
    }
  }

  /** Counts all workers as heard of now: nobody could report while NATS was away. */
  forgiveSilence(now: number): void {
    for (const [id, worker] of this.#workers) this.#workers.set(id, { ...worker, reportedAt: now });
  }

  #remove(id: string, what: string): void {
    const worker = this.#workers.get(id);
    this.#workers.delete(id);
    if (worker?.reply.is === 'admitted') this.#rules.onNotice(`worker ${worker.name} ${what}${this.#total()}`);
  }

  #decide(report: WorkerReport): ReportReply {
    const { code, admit, isAlwaysProven } = this.#rules;
    if (report.format !== messageFormat || !isSameCode(report.code, code)) {
      const what = `runs Troupe ${describeCode(report.code)}, but this lab runs ${describeCode(code)}`;
      return { is: 'refused', what, fix: 'install the same version of Troupe on both machines' };
    }
    if (report.problem !== undefined) return refuseProblem(report.problem);
    if (this.#verdicts.admitted.has(report.id)) return admit();
    return !isAlwaysProven && isSamePlatform(report.platform, thisPlatform()) ? admit() : this.#judgeProof(report);
  }

  #judgeProof({ name, proof, platform }: WorkerReport): ReportReply {
    const { admit, play, proof: asked } = this.#rules;
    if (proof === undefined) {
      this.#prove();
      return { is: 'proof wanted', seed: asked.seed };
    }
    if (play === undefined) {
      const what = `cannot finish ${asked.name}: ${proof.reason}`;
      if (proof.isLost) return { is: 'refused', what, fix: 'run the story on that machine to see why' };
      this.#verdicts.expected ??= { proof, owner: `worker ${name}`, platform };
    }
    const { expected } = this.#verdicts;
    if (expected === undefined) return { is: 'undecided' };
    return expected.proof.digest === proof.digest ? admit() : refuseProof(asked.name, platform, proof, expected);
  }

  /** Plays the seed of the proof on this machine. */
  #prove(): void {
    if (this.#isProving || this.#verdicts.expected !== undefined) return;
    this.#isProving = true;
    void this.#rules.play?.(this.#rules.proof.seed).then((trial) => {
      this.#verdicts.expected ??= { proof: proofOf(trial), owner: "the lab's machine", platform: thisPlatform() };
    });
  }

  #admitted(): KnownWorker[] {
    return [...this.#workers.values()].filter(({ reply }) => reply.is === 'admitted');
  }

  #total(): string {
    const admitted = this.#admitted();
    if (admitted.length === 0) return '; no worker is left';
    return admitted.length === 1 ? '' : `; ${admitted.length} workers with ${describeCores(this.cores)}`;
  }
}

function isSameCode(a: CodeVersion, b: CodeVersion): boolean {
  return a.fingerprint === b.fingerprint && a.version === b.version;
}

function isSamePlatform(a: Platform, b: Platform): boolean {
  return a.v8 === b.v8 && a.arch === b.arch;
}

function refuseProblem({ file, what, fix = 'use another machine' }: Mistake): WorkerRefusal {
  return { is: 'refused', what: `cannot run ${file} (${what})`, fix };
}

function refuseProof(run: string, platform: Platform, found: TrialProof, expected: ExpectedProof): WorkerRefusal {
  const { proof, owner } = expected;
  const result = ({ reason }: TrialProof) => reason ?? 'nothing fails';
  const difference = found.reason === proof.reason ? '' : ` (${result(found)}, instead of: ${result(proof)})`;
  const what = `gets a different result for ${run} than ${owner}${difference}`;
  if (isSamePlatform(platform, expected.platform)) {
    const fix = 'if modules of the story read files, list them: --include PATH; if an image is /, name an archive';
    return { is: 'refused', what, fix };
  }
  const [theirs, own] = [platform, expected.platform].map(({ node, arch }) => `Node ${node} on ${arch}`);
  return { is: 'refused', what, fix: `it has ${theirs}, but ${owner} has ${own}: use the same on both` };
}

function describeCode({ version, fingerprint }: CodeVersion): string {
  return `${version} (${fingerprint})`;
}

/** Returns `1 core` or `8 cores`. */
export function describeCores(cores: number): string {
  return cores === 1 ? '1 core' : `${cores} cores`;
}
