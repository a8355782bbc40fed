/** The title of a report on a shipped example is not the path of the installation. */

import { expect, onTestFinished, test, vi } from 'vitest';
import { packageFolder } from '../../story/shipped-experiments.ts';
import { titleOfPath } from './page.ts';

test('outside the package, an example has the name that the user gave', () => {
  const cwd = vi.spyOn(process, 'cwd').mockReturnValue('/home/user');
  onTestFinished(() => cwd.mockRestore());
  expect([`${packageFolder}/examples/shop`, '../shop/'].map(titleOfPath)).toEqual(['examples/shop', '../shop/']);
});
