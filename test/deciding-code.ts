/** The code that decides a verdict, an exit code, or what is kept secret. `npm run coverage` measures its branches. */

export const decidingCode = [
  // Verdicts.
  'check/{cluster,update}/**/*.ts',
  'check/findings/judge.ts',
  'check/lost-services.ts',
  'check/report/{base,certainty,joined-reports,luck,reading-gaps}.ts',
  'lab/controller/{differences,judge}.ts',
  'lab/story/play/claims/{claim-checker,watched-claim}.ts',
  'lab/story/play/run-outcome.ts',
  'replay/why/rerun-verdict.ts',
  // Exit codes.
  'cli/check/exit-code.ts',
  'cli/lab/verdict.ts',
  // Secrets.
  'check/edit/quoted-secrets.ts',
  'deploy/log/secrets.ts',
  'lab/inputs/import/secrets.ts',
  'lab/inputs/sources/placeholder-manifests.ts',
  'replay/why/explain/changed-fields.ts',
];
