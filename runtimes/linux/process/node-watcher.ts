/** Gives the Node.js processes of a container their preload, and takes its reports. */

import { statSync } from 'node:fs';
import { fail } from '../../../kernel/calls/errors.ts';
import type { ImageEntry } from '../../../kernel/files/image-files.ts';
import type { ProcessKernel } from '../../../kernel/processes/process-kernel.ts';
import type { ProgramWatcher } from '../../../kernel/processes/program-watcher.ts';
import { ReportHandler, stopEndedActors } from '../../preload/report-handler.ts';
import { type CallOf, type ProgramReports, preloadPath } from '../../preload/reports.ts';
import { scriptFile } from '../../preload/scripts.ts';
import { isOfMainCommand, type LinuxProcess } from './state.ts';

const nodePath = /\/node(js)?$/;

export function preloadEntry(): ImageEntry {
  const source = scriptFile('preload');
  return { type: 'file', mode: 0o444, uid: 0, gid: 0, size: statSync(source).size, modifiedMs: 0, source };
}

/** An exception is how a probe may say no, so only the container's own command and its children are watched. */
export function nodeWatcher(process: LinuxProcess, kernel: () => ProcessKernel): ProgramWatcher {
  return {
    addedArgument() {
      const started = kernel().process;
      // Node.js finds the room for its title by its last argument, which must not be this one.
      const isWatched = nodePath.test(started.executable) && started.argv.length > 1 && isOfMainCommand(started);
      return isWatched ? `--require=${preloadPath}` : undefined;
    },
    onReport(text) {
      const { current } = kernel();
      if (!nodePath.test(current.process.executable)) fail('Bad file descriptor');
      const [name, argument] = JSON.parse(text) as CallOf<ProgramReports>;
      stopEndedActors(process);
      new ReportHandler(process, current)[name](argument as never);
    },
  };
}
