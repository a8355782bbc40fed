/** The real kubectl and the page's, side by side against one live cluster. */

import { execFile } from 'node:child_process';
import { chmodSync, existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Kubectl } from '../../page/kubectl/kubectl.ts';
import type { CommandTerminal } from '../../page/kubectl/kubectl-context.ts';
import { parseCommandLine } from '../../page/kubectl/shell/command-line.ts';
import { kubectlProgram, type LiveCluster } from '../clients/live-cluster.ts';
import { HttpsContext } from './https-context.ts';

/** What a command printed, and its exit code. */
export interface PrintedOutput {
  readonly out: string;
  readonly err: string;
  readonly code: number;
}

/** What both replace in a text that `kubectl edit` shows. */
export type TextEdit = readonly [found: string, replacement: string];

/** Both kubectls, with the same files. */
export class TwoKubectls {
  readonly context: HttpsContext;
  readonly kubectl: Kubectl;
  readonly #cluster: LiveCluster;
  readonly #folder: string;

  constructor(cluster: LiveCluster, name: string, files: Readonly<Record<string, string>>) {
    this.#cluster = cluster;
    this.#folder = join(cluster.folder, name);
    this.context = new HttpsContext(cluster.kubeconfig);
    this.kubectl = new Kubectl(this.context);
    mkdirSync(this.#folder);
    for (const [path, text] of Object.entries(files)) {
      this.context.files.set(path, text);
      writeFileSync(join(this.#folder, path), text);
    }
  }

  close(): void {
    this.context.close();
  }

  /** Runs the real kubectl. */
  real(line: string, input = '', edit?: TextEdit): Promise<PrintedOutput> {
    // Without its configuration, kubectl would ask whatever listens at its default address.
    if (!existsSync(this.#cluster.kubeconfig)) return Promise.reject(new Error('the cluster has been stopped'));
    const [pipeline] = parseCommandLine(line);
    const env = {
      ...process.env,
      KUBECONFIG: this.#cluster.kubeconfig,
      HOME: this.#folder,
      // Discovery is read once for all of them.
      KUBECACHEDIR: join(this.#cluster.folder, 'cache'),
      KUBE_EDITOR: edit === undefined ? 'true' : this.#writeEditor(edit),
      // Its garbage collector and threads take a third of the processor time of so short a process.
      GOGC: 'off',
      GOMAXPROCS: '1',
    };
    return new Promise((resolve, reject) => {
      const args = pipeline?.commands[0]?.words ?? [];
      const child = execFile(kubectlProgram, args, { cwd: this.#folder, env }, (error, out, err) =>
        typeof error?.code === 'string' ? reject(error) : resolve({ out, err, code: error?.code ?? 0 }),
      );
      child.stdin?.on('error', () => {});
      child.stdin?.end(input);
    });
  }

  #writeEditor([found, replacement]: TextEdit): string {
    const path = join(this.#folder, 'editor.sh');
    writeFileSync(path, `#!/bin/sh\nexec sed -i 's/${found}/${replacement}/' "$1"\n`);
    chmodSync(path, 0o755);
    return path;
  }

  /** Runs the page's kubectl. */
  async ours(line: string, input?: string, edit?: TextEdit): Promise<PrintedOutput> {
    this.context.editText = (text) => (edit === undefined ? text : text.replace(new RegExp(edit[0], 'm'), edit[1]));
    const printed = { stdout: '', stderr: '' };
    const terminal: CommandTerminal = {
      write: (text, stream) => {
        printed[stream] += text;
      },
      input: noInput(),
      signal: new AbortController().signal,
      columns: 120,
    };
    const document = input === undefined ? '' : ` <<'END OF INPUT'\n${input.replace(/\n?$/, '\n')}END OF INPUT\n`;
    const code = await this.kubectl.run(`kubectl ${line}${document}`, terminal);
    return { out: printed.stdout, err: printed.stderr, code };
  }
}

async function* noInput(): AsyncGenerator<string, undefined> {}
