/** Stands for what loads, changes and steps users' code in browsers, which load no modules of users. */

import type { ChartFactory } from '../../engine/statechart/chart.ts';
import { InputError } from '../../protocol/text/input-error.ts';
import type * as Changes from './changed-actors.ts';
import type * as Images from './image-programs.ts';
import type * as Loader from './load-addons.ts';

function refuse(file: string, subject: string): never {
  throw new InputError([{ file, what: `${subject} cannot run in a browser`, fix: 'run the story with "troupe run"' }]);
}

const programKinds = { go: 'a Go program', node: 'a Node.js program', linux: 'a real image' };
const refuseAddon = (file: string) => refuse(file, 'an add-on');

export const readAddonModule = refuseAddon satisfies typeof Loader.readAddonModule;
export const readProgramModule = refuseAddon satisfies typeof Loader.readProgramModule;
export const findAddonModule = refuseAddon satisfies typeof Loader.findAddonModule;
export const addonsOfModule = (({ file }) => refuseAddon(file)) satisfies typeof Loader.addonsOfModule;
export const addonsOfModules = ((modules) => modules.flatMap(addonsOfModule)) satisfies typeof Loader.addonsOfModules;
export const loadUnchangedProgram = ((language, path) =>
  refuse(path, programKinds[language])) satisfies typeof Loader.loadUnchangedProgram;
export const changedActorsOf = (() => []) satisfies typeof Changes.changedActorsOf;
export const xstateChart: ChartFactory = ({ kind }) => refuseAddon(kind);

/** Images run a plain server in place of their programs. */
export const loadImageProgram = (() => undefined) satisfies typeof Images.loadImageProgram;
