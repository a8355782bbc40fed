/** How a worker gets the images of a job. */

import { randomBytes } from 'node:crypto';
import { join } from 'node:path';
import { expect, test, vi } from 'vitest';
import { findLayer, type Layer } from '../../../runtimes/linux/images/layer-cache.ts';
import { layeredFiles } from '../../../runtimes/linux/images/layered-files.ts';
import { readImage } from '../../../runtimes/linux/images/sources.ts';
import { findStoredImage } from '../../../runtimes/linux/images/stored-image.ts';
import { ociLayout, tarOf } from '../../../runtimes/linux/images/testing/archives.ts';
import { contentsOf, folderWithCache, writeFiles } from '../../../runtimes/linux/images/testing/own-cache.ts';
import type { AddonModule } from '../../../runtimes/modules/addon-module.ts';
import { answerLayerRequest, fetchImages, imagesOfJob } from './job-layers.ts';
import type { LayerRequest } from './lab-messages.ts';

const large = randomBytes(5000).toHex();
const base = tarOf({
  'bin/': '',
  'bin/large': large,
  empty: '',
  sh: { type: 'SymbolicLink', linkpath: 'bin' },
  z: 'z',
});

function moduleOf(source: string): AddonModule {
  return { file: source, linux: readImage(source, 'app'), sources: [], hash: '', names: [], components: [] };
}

function versionIn(lab: string, version: string): AddonModule {
  return moduleOf(writeFiles(join(lab, version), ociLayout([{ layers: [base, tarOf({ version })] }])));
}

test('a worker fetches each layer once, in parts', async () => {
  const lab = folderWithCache();
  const modules = [versionIn(lab, '1'), versionIn(lab, '2')];
  const jobs = modules.map((module) => imagesOfJob([module]));
  const worker = folderWithCache();
  const asked: LayerRequest[] = [];
  const ask = async (request: LayerRequest) => {
    asked.push(request);
    vi.stubEnv('XDG_CACHE_HOME', join(lab, 'cache'));
    const part = answerLayerRequest(request, modules, 6000);
    vi.stubEnv('XDG_CACHE_HOME', join(worker, 'cache'));
    return part;
  };
  for (const job of [...jobs, ...jobs]) await fetchImages(job, worker, ask);
  expect(asked.map(({ offset }) => offset)).toEqual([0, 3000, 6000, 9000, 0, 0]);
  const layers = findStoredImage(modules[1]?.linux?.digest)?.layers.map((digest) => findLayer(digest) as Layer) ?? [];
  expect(layers.every(({ folder }) => folder.startsWith(worker))).toBe(true);
  const contents = { '/bin/large': large, '/empty': '', '/sh': '-> bin', '/z': 'z', '/version': '2' };
  expect(contentsOf(layeredFiles(layers))).toEqual(contents);
});

test("a lab sends no other layer of its cache, and nothing of its machine's programs", () => {
  const lab = folderWithCache();
  const [layer = ''] = versionIn(lab, '1').linux?.layers ?? [];
  expect(answerLayerRequest({ layer, offset: 0 }, [moduleOf('/')], 6000)).toHaveLength(0);
  expect(imagesOfJob([moduleOf('/')])).toEqual({ images: [], layers: new Map() });
});
