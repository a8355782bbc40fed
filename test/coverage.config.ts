/** `npm run coverage`: which branches of the deciding code the first-tier tests beside it take. */

import { posix } from 'node:path';
import { defineConfig } from 'vitest/config';

/** The code that decides a verdict, an exit code, or what is kept secret. */
const decidingCode = [
  // Verdicts.
  'check/{changes,cluster,update}/**/*.ts',
  'check/findings/judge.ts',
  'check/lost-services.ts',
  'check/report/{base,certainty,joined-reports,luck,reading-gaps}.ts',
  'lab/controller/{differences,judge}.ts',
  'story/play/claims/{claim-checker,watched-claim}.ts',
  'story/verdict.ts',
  'lab/runs/explore/{dropped-parts,search-gaps}.ts',
  'story/play/{run-outcome,warning-verdicts}.ts',
  'story/play/{cluster-invariants,object-census}.ts',
  'story/invariants/{clients,service}/*.ts',
  'story/invariants/cluster/{crashes,clients}.ts',
  'story/invariants/custom/{selections,unchecked}.ts',
  'actors/programs/clients/{audits,call-results,inspections,inspectors,replacements,stale-registers,values,watchers}.ts',
  'story/play/actions/fault-reach.ts',
  'protocol/program-assertions.ts',
  'runtimes/go/{build,process}/assertions.ts',
  'faults/volume-faults.ts',
  'trace/format/block-writer.ts',
  'replay/why/symptoms/story-symptoms.ts',
  'replay/why/rerun-verdict.ts',
  'replay/why/reruns/{fix-search,rerun-reader}.ts',
  'replay/why/reruns/symptom-trials.ts',
  'replay/why/settings/{field-changes,setting-player}.ts',
  'replay/rerun/new-settings.ts',
  // Exit codes.
  'cli/check/exit-code.ts',
  'cli/lab/verdict.ts',
  'test/check-all/verdict.ts',
  'test/release/{next-step,verdict}.ts',
  'test/gate/{left-out,nearness,plan}.ts',
  // Secrets.
  'check/edit/quoted-secrets.ts',
  'deploy/log/secrets.ts',
  'trace/secret-{forms,mask}.ts',
  'story/import/secrets.ts',
  'check/sources/blank-secrets.ts',
  'replay/why/explain/changed-fields.ts',
];

export default defineConfig({
  test: {
    include: [
      ...decidingCode.map((files) => `${posix.dirname(files)}/*.test.ts`),
      'test/empty-verdicts.test.ts',
      'test/story/*.test.ts',
    ],
    exclude: ['**/*.{story,live}.test.ts'],
    isolate: false,
    setupFiles: ['test/seeded.ts'],
    env: { NO_COLOR: '1' },
    // Counting branches slows the tests down.
    testTimeout: 0,
    hookTimeout: 0,
    coverage: {
      enabled: true,
      provider: 'v8',
      include: decidingCode,
      exclude: ['!(cli)/**/testing/**', 'cli/*/**/testing/**', '**/*.test.ts'],
      reporter: [['text', { maxCols: 120 }], 'html'],
      reportOnFailure: true,
    },
  },
});
