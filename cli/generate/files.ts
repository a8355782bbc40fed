/** `troupe generate files`: writes the files that operators start from, out of the installed package. */

import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { packageFolder } from '../../story/shipped-experiments.ts';
import { refuseExtra } from '../shared/arguments.ts';
import { defineCommand, outputFolder } from '../shared/cli-command.ts';
import { printLine } from '../shared/terminal.ts';
import { type PreparedFile, writeFiles } from '../shared/write-files.ts';

/** The folders below `deploy/` of the package, and what each is for. */
const folders = {
  compose: 'a cluster, or workers of a lab, with Docker Compose',
  dashboard: 'a dashboard for Grafana, and alerts for Prometheus',
  kubernetes: 'a cluster on Kubernetes',
  nats: 'NATS servers with TLS, and the users of their hosts',
  systemd: 'hosts as services; troupe generate systemd writes them for this machine',
} as const;

/** The command. */
export const command = defineCommand({
  description:
    'Writes example files for running several hosts: for systemd, Docker Compose, Kubernetes, NATS, Prometheus and Grafana. Exit code: 0 done, 1 the files cannot be written, 2 bad usage.',
  examples: `EXAMPLES

  troupe generate files      writes deploy/compose, deploy/kubernetes and others
  troupe generate files new  after an upgrade, to compare: diff -r deploy new
`,
  args: {
    folder: outputFolder({
      type: 'positional',
      description: 'The folder to write to (default: deploy)',
      required: false,
    }),
  },
  run({ args }) {
    const { folder = 'deploy' } = args;
    refuseExtra(args._, 1);
    const files = Object.keys(folders).flatMap((name) =>
      filesBelow(join(packageFolder, 'deploy', name), join(folder, name)),
    );
    writeFiles(files, { fix: 'name another folder, and compare the two: troupe generate files new' });
    const width = Math.max(...Object.keys(folders).map((name) => join(folder, name).length));
    for (const [name, about] of Object.entries(folders)) printLine(`${join(folder, name).padEnd(width)}  ${about}`);
    return 0;
  },
});

/** Returns copies of all files below a folder. A checkout has the code of Troupe there, too. */
function filesBelow(source: string, target: string): PreparedFile[] {
  const names = readdirSync(source, { recursive: true, encoding: 'utf8' });
  return names
    .filter((name) => !name.endsWith('.ts') && statSync(join(source, name)).isFile())
    .map((name) => ({
      path: join(target, name),
      content: readFileSync(join(source, name)),
      mode: name.endsWith('.sh') ? 0o755 : 0o644,
    }));
}
