/** The types of `troupe/testing`. The compiler checks them. */

import { expectTypeOf, test } from 'vitest';
import type * as testing from './cluster.ts';

test('the methods of a cluster take actions and conditions, and an action takes every spelling of a target', () => {
  expectTypeOf<Parameters<testing.World['do']>>().toEqualTypeOf<[testing.Action]>();
  expectTypeOf<Parameters<testing.World['until']>[0]>().toEqualTypeOf<testing.WaitCondition>();
  expectTypeOf<{ crash: 'node-1' }>().toExtend<testing.Action>();
  expectTypeOf<{ lag: { whom: 'kube-apiserver'; by: '10s' } }>().toExtend<testing.Action>();
  expectTypeOf<{ drain: { node: { most: 'app=web' } } }>().toExtend<testing.Action>();
  expectTypeOf<Omit<testing.StoryActions, 'show'>>().toExtend<testing.Action>();
  expectTypeOf<{ crash: { node: 1 } }>().not.toExtend<testing.Action>();
});
