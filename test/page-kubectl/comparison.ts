/** Runs command lines with both kubectls, and reports where they differ. */

import type { LiveCluster } from '../clients/live-cluster.ts';
import { type PrintedOutput, type TextEdit, TwoKubectls } from './two-kubectls.ts';

/** A command line, with what is piped into it and what is edited. */
export interface ReferenceLine {
  readonly line: string;
  readonly input?: string;
  readonly edit?: TextEdit;
}

/**
 * Command lines that follow each other. With `{ns}` in a line, each kubectl has its own namespace, and with `{node}` its
 * own node, so that both can change the same things; other lines only read, and may run at any time.
 */
export type ReferenceScenario = readonly (string | ReferenceLine)[];

/** How often a line that reads is tried: in between, an age or a status may have changed. */
const triesMax = 6;

/** How many lines that only read run at once. */
const readersMax = 4;

/** Runs a scenario. Returns both outputs for each line where they differ. */
export async function compareKubectls(
  cluster: LiveCluster,
  name: string,
  scenario: ReferenceScenario,
  files: Readonly<Record<string, string>>,
  signal: AbortSignal,
): Promise<object[]> {
  const two = new TwoKubectls(cluster, name, files);
  const lines = scenario.map((entry) => (typeof entry === 'string' ? { line: entry } : entry));
  const isWriting = lines.some(({ line }) => /\{(?:ns|node)\}/.test(line));
  const differences: object[] = [];
  const runNext = async () => {
    for (let next = lines.shift(); next !== undefined && !signal.aborted; next = lines.shift()) {
      const difference = await compareLine(two, name, next, isWriting ? 1 : triesMax);
      if (difference !== undefined) differences.push(difference);
    }
  };
  await Promise.all(Array.from({ length: isWriting ? 1 : readersMax }, runNext));
  two.close();
  return differences;
}

async function compareLine(two: TwoKubectls, name: string, { line, input, edit }: ReferenceLine, tries: number) {
  let difference: object | undefined;
  for (let i = 0; i < tries; i++) {
    const [real, ours] = await Promise.all([
      two.real(line.replaceAll('{ns}', `real-${name}`).replaceAll('{node}', 'node-2'), input, edit),
      two.ours(line.replaceAll('{ns}', `ours-${name}`).replaceAll('{node}', 'node-3'), input, edit),
    ]);
    const expected = normalize(real);
    const actual = normalize(ours);
    if (JSON.stringify(expected) === JSON.stringify(actual)) return undefined;
    difference = { line, expected, actual };
  }
  return difference;
}

/** Removes what is never the same: names of pods, identities, times, and how a build of kubectl reports its errors. */
function normalize({ out, err, code }: PrintedOutput): PrintedOutput {
  const plain = (text: string) =>
    text
      .replaceAll(/\b(?:real|ours)-/g, 'both-')
      .replaceAll(/\bnode-[23]\b/g, 'NODE')
      .replaceAll(/-[a-z0-9]{8,10}-[a-z0-9]{5}\b/g, '-HASH')
      .replaceAll(/pod-template-hash=\w+/g, 'pod-template-hash=HASH')
      .replaceAll(/("?(?:uid|resourceVersion|creationTimestamp)"?): .*/g, '$1')
      // Ages and times keep their lengths, which matter in tables.
      .replaceAll(/\b(?:\d+[smhd])+\b/g, (age) => age.replaceAll(/\d/g, '0'))
      .replaceAll(/\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d/g, 'TIME')
      .replaceAll(/kubectl-edit-\d+/g, 'kubectl-edit')
      .replaceAll('"/tmp/kubectl-edit', '"kubectl-edit');
  const error = plain(err)
    .replaceAll(/^W\d{4} \S+ +\d+/gm, 'W')
    .replace(/^Error: ([\s\S]*?)\n*$/, 'error: $1\n')
    .replace(/^E\d.*"command failed" err="(.*)"$/m, (_, text: string) => `error: ${text.replaceAll('\\"', '"')}`);
  return { out: plain(out), err: error, code };
}
