import { expect, test } from 'vitest';
import type { Image } from '../image/image-format.ts';
import { parseCommandLine } from './command-line.ts';

const scripts = ['/app/server.js', '/app/worker.js'];
const image = {
  index: { entry: '/app/server.js', directory: '/app', leftOut: ['/app/.output'] },
  entryAt: (path: string) => (scripts.includes(path) ? [0, 1, 0] : undefined),
} as unknown as Image;

const parse = (command: string, nodeOptions = '') =>
  parseCommandLine(image, command.split(' '), { directory: '/app', nodeOptions });

test.each([
  ['docker-entrypoint.sh /data --port 80', '/app/server.js /data --port 80', true, 0],
  ['docker-entrypoint.sh worker.js x', '/app/worker.js x', true, 0],
  ['docker-entrypoint.sh node worker x', '/app/worker.js x', true, 0],
  ['node dist/server.js -v', '/app/server.js -v', true, 0],
  ['node dist/migrate.js', '/app/server.js', true, 1],
  ['dumb-init -- /usr/bin/node . a', '/app/server.js a', false, 0],
  ['npm start -- -v', '/app/server.js -v', false, 1],
])('the command %s runs %s', (command, line, isInit, omitted) => {
  const parsed = parse(command);
  expect([[parsed.script, ...parsed.args].join(' '), parsed.isInit, parsed.omissions.length]).toEqual([
    line,
    isInit,
    omitted,
  ]);
});

test('only options that stay within the process are passed on', () => {
  expect(
    parse('node -r dotenv/config --import tsx --inspect server.js', '--max-old-space-size=64 --import=./otel.js'),
  ).toMatchObject({
    flags: ['--max-old-space-size=64'],
    required: ['dotenv/config'],
    imported: ['./otel.js'],
    omissions: ['the option --inspect of Node.js'],
  });
});

test('a script that is left out of the image is named, with the line that includes it', () => {
  expect(parse('node .output/server.js').omissions).toEqual([expect.stringContaining('`include: [.output]`')]);
});
