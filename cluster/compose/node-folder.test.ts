/** A service of Node.js that runs from its folder gets the command and the other files that its Dockerfile gives it. */

import { join, relative } from 'node:path';
import { expect, test } from 'vitest';
import { folderWithCache, writeFiles } from '../../runtimes/linux/images/testing/own-cache.ts';
import { readStage } from './dockerfile.ts';
import { findNodeFolder, nodeImageOf } from './node-folder.ts';
import type { ProjectService } from './project.ts';
import type { NodeFolder, ProjectContext } from './service-image.ts';

function imageOf(lines: string, fields: Partial<ProjectService> = {}) {
  const root = writeFiles(folderWithCache(), {
    'api/package.json': '{}',
    'api/main.js': '',
    'api/.env': '',
    'a.conf': '',
  });
  const service = { name: 'api', ...fields } as ProjectService;
  const stage = readStage(`FROM node\nWORKDIR /srv\n${lines}`, undefined, {});
  const node = findNodeFolder(service, stage, root) as NodeFolder;
  expect(node.folder).toBe(join(root, 'api'));
  const context = { project: { fileFor: (path: string) => path } } as ProjectContext;
  const { command, files = {} } = nodeImageOf(service, 'api', node, context);
  return { command, files: Object.entries(files).map(([path, file]) => `${path} ${relative(root, file)}`) };
}

test.each([
  ['COPY api/main.js .', []],
  ['COPY api/main.js /srv', []],
  ['COPY api/main.js start.js', ['/srv/start.js api/main.js']],
  ['COPY a.conf /srv', ['/srv/a.conf a.conf']],
  ['COPY a.conf /etc/', ['/etc/a.conf a.conf']],
  ['COPY a.conf /etc/b.conf', ['/etc/b.conf a.conf']],
  ['COPY a.conf /usr/local/bin', ['/usr/local/bin/a.conf a.conf']],
  ['COPY missing /etc/', []],
  ['COPY api .', ['/srv/.env api/.env']],
])('%s adds %j', (line, files) => {
  expect(imageOf(`COPY api/package.json .\n${line}`).files).toEqual(files);
});

test.each<[string, Partial<ProjectService>, string]>([
  ['', {}, 'npm start'],
  ['CMD ["main.js"]', {}, 'node main.js'],
  ['CMD ["--no-warnings", "main.js"]', {}, 'node --no-warnings main.js'],
  ['ENTRYPOINT ["node", "main.js"]\nCMD ["a"]', {}, 'node main.js a'],
  ['ENTRYPOINT ["node", "main.js"]\nCMD ["a"]', { command: ['b'] }, 'node main.js b'],
  ['CMD ["a"]', { entrypoint: ['node', 'main.js'] }, 'node main.js'],
])('%j with %j runs %s', (lines, fields, command) => {
  expect(imageOf(`COPY api .\n${lines}`, fields).command?.join(' ')).toBe(command);
});
