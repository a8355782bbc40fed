/** A git repository with the manifests of an application, in which the built `troupe check` runs. */

import { execFileSync, spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { manifestOf, type ShopObjects } from '../../check/testing/well-built-shop.ts';
import { builtProgram } from '../built.ts';

/** A repository in a temporary folder. Its branch `main` has the objects in `k8s/shop.yaml`. */
export class ShopRepository {
  readonly folder = mkdtempSync(join(tmpdir(), 'troupe-check-'));

  constructor(objects: ShopObjects) {
    this.write(manifestOf(objects));
    this.git('init', '--initial-branch=main');
    this.git('add', '.');
    this.git('commit', '--message=first');
  }

  write(text: string, file = 'k8s/shop.yaml'): void {
    mkdirSync(dirname(join(this.folder, file)), { recursive: true });
    writeFileSync(join(this.folder, file), text);
  }

  git(...words: string[]): string {
    const identity = ['-c', 'user.name=test', '-c', 'user.email=test@example.com', '-c', 'commit.gpgsign=false'];
    return execFileSync('git', [...identity, ...words], { cwd: this.folder, encoding: 'utf8', stdio: 'pipe' });
  }

  /** Runs a command line of `troupe` in the repository. */
  troupe(...words: string[]) {
    return this.pipe('', ...words);
  }

  /** Runs a command line with a text as its standard input. */
  pipe(input: string, ...words: string[]): { status: number | null; stdout: string; stderr: string } {
    const env = { ...process.env, NO_COLOR: '1', GITHUB_STEP_SUMMARY: join(this.folder, 'summary.md') };
    return spawnSync(process.execPath, [join(builtProgram(), 'cli/main.js'), ...words], {
      cwd: this.folder,
      encoding: 'utf8',
      env,
      input,
    });
  }

  remove(): void {
    rmSync(this.folder, { recursive: true, force: true });
  }
}
