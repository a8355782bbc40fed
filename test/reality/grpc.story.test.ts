/** Holds Troupe against what grpc-go has shown when its peer dies. */

import { expect, test } from 'vitest';
import { grpcDifferences } from './differences.ts';
import { type GrpcFigures, grpcScenarios } from './grpc-scenario.ts';
import { simulateGrpc } from './grpc-simulated.ts';
import { readMeasured } from './measured.ts';

const measured = readMeasured<GrpcFigures>();

test.each(grpcScenarios)('as many calls fail as with grpc-go, for as long: $name', (scenario) => {
  const real = measured[scenario.name];
  if (real === undefined) throw new Error('it was not measured: npm run check:linux -- gRPC --keep');
  const ours = simulateGrpc(scenario);
  expect(grpcDifferences(real, ours), JSON.stringify({ real, ours })).toEqual([]);
});
