import { availableParallelism } from 'node:os';
import { defineConfig } from 'vitest/config';
import { BaseSequencer, type TestSpecification } from 'vitest/node';
import { compiledSources, showSource } from './test/compiled-sources.ts';
import { findProcessTests, findRealTimeTests } from './test/test-groups.ts';

const folders = [
  'protocol',
  'engine',
  'actors',
  'deploy',
  'lab',
  'replay',
  'gateway',
  'harness',
  'cli',
  'page',
  'test',
];
const realTimeTests = findRealTimeTests(folders);
/** `test/run.mjs` runs the tests that start no process a second time, on another version of Node. */
const leftOut = process.env.TROUPE_TEST_NO_PROCESSES ? findProcessTests(folders) : [];

/** Tests of whole clusters, which take longest. */
const usesClusters = (file: TestSpecification) => file.moduleId.startsWith(`${import.meta.dirname}/test/`);

/** Starts with the tests that take longest, so that no worker has one of them left at the end. */
class LongestFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const sorted = await super.sort(files);
    return [...sorted.filter(usesClusters), ...sorted.filter((file) => !usesClusters(file))];
  }
}

export default defineConfig({
  plugins: [compiledSources()],
  test: {
    // Each worker loads modules once, since no test changes what another one sees. This halves the time.
    isolate: false,
    setupFiles: ['test/seeded.ts'],
    onStackTrace: showSource,
    testTimeout: 120_000,
    hookTimeout: 120_000,
    expect: { poll: { timeout: 100_000 } },
    // Output must not depend on who runs the tests: CI would turn colours on.
    env: { NO_COLOR: '1' },
    // As the workers of a lab: with more space for short-lived objects, fewer of them are copied before they die.
    execArgv: ['--max-semi-space-size=64', '--single-threaded-gc'],
    sequence: { sequencer: LongestFirst },
    projects: [
      {
        extends: true,
        test: {
          name: 'troupe',
          include: [`{${folders.join(',')}}/**/*.test.ts`],
          exclude: [...realTimeTests, ...leftOut],
          // Twice the cores of the smallest supported machine, since tests of real processes often wait.
          maxWorkers: leftOut.length === 0 ? 4 : availableParallelism(),
        },
      },
      {
        extends: true,
        // These come after the others, when the machine is quiet.
        test: {
          name: 'real-time',
          include: realTimeTests,
          exclude: leftOut,
          maxWorkers: 2,
          sequence: { groupOrder: 1 },
        },
      },
    ],
  },
});
