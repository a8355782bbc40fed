import { readFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { defineConfig, type TestProjectInlineConfiguration, type TestUserConfig } from 'vitest/config';
import { BaseSequencer, type TestSpecification } from 'vitest/node';
import { compiledSources, showSource } from './test/compiled-sources.ts';
import type { TierPlan } from './test/gate/plan.ts';
import { mayImport } from './test/tidy/sources.ts';

const filesOf = (ending: string) => `{${[...Object.keys(mayImport), 'test'].join(',')}}/**/*.${ending}`;

/** In the gate, a long tier runs by a plan. */
const { TROUPE_PLAN } = process.env;
const plan: TierPlan | undefined = TROUPE_PLAN ? JSON.parse(readFileSync(TROUPE_PLAN, 'utf8')) : undefined;
const planOptions = plan && { runner: './test/gate/planned-runner.ts' };

/** A tier of tests. The tiers run one after the other, in this order. */
function tier(name: string, groupOrder: number, test: TestUserConfig): TestProjectInlineConfiguration {
  return { extends: true, test: { name, sequence: { groupOrder }, ...test, ...planOptions } };
}

/**
 * What runs first without a plan: the transcripts, which fail most often; then the tests of whole clusters and the
 * debugger's, which take longest, so that no worker has one of them left at the end.
 */
const firstPaths = plan?.files.map(({ file }) => file) ?? ['test/docs/', 'test/hosts/', 'lab/runs/trial/', 'test/', ''];
const rankOf = ({ moduleId }: TestSpecification) =>
  firstPaths.findIndex((path) => moduleId.startsWith(`${import.meta.dirname}/${path}`));

class RankedSequencer extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    return (await super.sort(files)).sort((a, b) => rankOf(a) - rankOf(b));
  }
}

/** In virtual time a busy machine only makes a test slower. This limit ends a test that hangs. */
const hangLimitMs = 1_200_000;
const hangLimits = { testTimeout: hangLimitMs, hookTimeout: hangLimitMs, expect: { poll: { timeout: hangLimitMs } } };

export default defineConfig({
  plugins: [compiledSources()],
  test: {
    // Each worker loads modules once, since no test changes what another one sees. This halves the time.
    isolate: false,
    setupFiles: ['test/seeded.ts'],
    onStackTrace: showSource,
    // Output must not depend on who runs the tests: CI would turn colours on.
    // The stories that `troupe init` writes in tests begin on the same day as any other.
    env: { NO_COLOR: '1', SOURCE_DATE_EPOCH: '1767225600' },
    // As the workers of a lab: with more space for short-lived objects, fewer of them are copied before they die.
    execArgv: ['--max-semi-space-size=64', '--single-threaded-gc'],
    sequence: { sequencer: RankedSequencer },
    maxConcurrency: 2,
    // The plan's runner leaves a file empty if there is no time for it.
    passWithNoTests: plan !== undefined,
    projects: [
      tier('unit', 0, {
        include: [filesOf('test.ts')],
        exclude: [filesOf('{story,live}.test.ts')],
        setupFiles: ['test/tidy/one-process.ts'],
        maxWorkers: availableParallelism(),
        ...hangLimits,
      }),
      tier('stories', 1, { include: [filesOf('story.test.ts')], maxWorkers: availableParallelism(), ...hangLimits }),
      tier('live', 2, {
        include: [filesOf('live.test.ts')],
        // With more at once, hosts on two cores lose elections and leases.
        maxWorkers: 2,
        testTimeout: 120_000,
        hookTimeout: 120_000,
        expect: { poll: { timeout: 100_000 } },
      }),
    ],
  },
});
