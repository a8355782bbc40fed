/** The command `npm run check:etcd`: it runs one seed after the other, and stops at the first violation. */

import { parseArgs } from 'node:util';
import { handOverFigures } from '../../bench/shared/hand-over.ts';
import { describePlanned, type FaultName, faultNames } from './fault-plan.ts';
import { type CheckOptions, type CheckResult, checkSeed } from './run.ts';

const usage = `usage: npm run check:etcd -- [--seeds 100] [--from 1] [--members 1] [--clients 5] [--seconds 60]
                             [--faults ${faultNames.join(',')}] [--keep-going]`;

interface CommandOptions extends Omit<CheckOptions, 'seed'> {
  readonly seeds: number;
  readonly from: number;
  readonly keepGoing: boolean;
}

function parseOptions(words: string[]): CommandOptions {
  const { values } = parseArgs({
    args: words,
    options: {
      seeds: { type: 'string', default: '100' },
      from: { type: 'string', default: '1' },
      members: { type: 'string', default: '1' },
      clients: { type: 'string', default: '5' },
      seconds: { type: 'string', default: '60' },
      faults: { type: 'string' },
      'keep-going': { type: 'boolean', default: false },
    },
  });
  const faults = values.faults?.split(',').map((name) => name.trim());
  const unknownFault = faults?.find((name) => !faultNames.includes(name as FaultName));
  if (unknownFault !== undefined) throw new TypeError(`--faults: there is no fault "${unknownFault}"`);
  return {
    seeds: parseWholeNumber('seeds', values.seeds),
    from: parseWholeNumber('from', values.from),
    members: parseWholeNumber('members', values.members),
    clients: parseWholeNumber('clients', values.clients),
    seconds: parseWholeNumber('seconds', values.seconds),
    keepGoing: values['keep-going'],
    ...(faults !== undefined && { faults: faults as FaultName[] }),
  };
}

function parseWholeNumber(name: string, text: string): number {
  const value = Number(text);
  if (!Number.isInteger(value) || value < 1)
    throw new TypeError(`--${name} takes a whole number from 1, not "${text}"`);
  return value;
}

/** Runs all seeds. Returns how many had violations. */
function runAll({ seeds, from, keepGoing, ...options }: CommandOptions): number {
  const { members, clients, seconds } = options;
  console.log(`etcd of ${members}, ${clients} clients, ${seconds} s of faults, seeds ${from} to ${from + seeds - 1}`);
  const startedAt = process.hrtime.bigint();
  const total = { seeds: 0, wrong: 0, calls: 0, unknown: 0, faults: 0, compared: 0 };
  let reportedAt = startedAt;
  for (let seed = from; seed < from + seeds; seed++) {
    const outcome = checkSeed({ ...options, seed });
    total.seeds++;
    total.calls += outcome.calls;
    total.unknown += outcome.unknown;
    total.faults += outcome.plan.length;
    total.compared += outcome.compared;
    if (seeds === 1) printRun(outcome);
    if (outcome.violations.length > 0) {
      total.wrong++;
      printFailure(outcome, options);
      if (!keepGoing) break;
    }
    const now = process.hrtime.bigint();
    if (now - reportedAt < 5_000_000_000n) continue;
    reportedAt = now;
    console.log(`  ${total.seeds} seeds, ${total.calls} calls, ${perMinute(total.seeds, startedAt)} seeds a minute`);
  }
  const verdict = total.wrong === 0 ? 'PASSED' : `FAILED (${total.wrong})`;
  console.log(
    `${verdict}: ${total.seeds} seeds, ${total.calls} calls (${total.unknown} of unknown outcome), ` +
      `${total.faults} faults, ${total.compared} stores compared, ${perMinute(total.seeds, startedAt)} seeds a minute`,
  );
  // `check:all` runs this command for groups of several sizes.
  handOverFigures({ [`seedsInGroupOf${members}`]: total.seeds, [`wrongInGroupOf${members}`]: total.wrong });
  return total.wrong;
}

function perMinute(seeds: number, startedAt: bigint): number {
  return Math.round((seeds * 60e9) / Number(process.hrtime.bigint() - startedAt));
}

function printRun({ plan, fingerprint, calls, unknown, revision }: CheckResult): void {
  for (const planned of plan) console.log(`  ${describePlanned(planned)}`);
  console.log(`  ${calls} calls (${unknown} of unknown outcome), revision ${revision}, fingerprint ${fingerprint}`);
}

function printFailure({ seed, violations, plan, fingerprint }: CheckResult, options: Omit<CheckOptions, 'seed'>): void {
  const { members, clients, seconds, faults } = options;
  const only = faults === undefined ? '' : ` --faults ${faults.join(',')}`;
  console.log(`\nseed ${seed} is wrong (fingerprint ${fingerprint}):\n`);
  for (const violation of violations.slice(0, 5)) console.log(`${violation}\n`);
  if (violations.length > 5) console.log(`and ${violations.length - 5} more\n`);
  console.log('its faults:');
  for (const planned of plan) console.log(`  ${describePlanned(planned)}`);
  const size = `--members ${members} --clients ${clients} --seconds ${seconds}${only}`;
  console.log(`\nrerun: npm run check:etcd -- --seeds 1 --from ${seed} ${size}\n`);
}

try {
  process.exitCode = runAll(parseOptions(process.argv.slice(2))) > 0 ? 1 : 0;
} catch (error) {
  if (!(error instanceof TypeError)) throw error;
  console.error(`${error.message}\n${usage}`);
  process.exitCode = 2;
}
