/** Plays one outage: tells what it is and what it cost, and serves the page on which it plays in the browser. */

import { resolve } from 'node:path';
import { playOutage } from '../../../lab/runs/outages/outage-trials.ts';
import type { OutageStory } from '../../../lab/runs/outages/shipped-outages.ts';
import { builtFolder } from '../../../page/server/page-files.ts';
import { shippedExperiments } from '../../../page/site/shipped-list.ts';
import { siteFiles } from '../../../page/site/site-files.ts';
import { serveSite } from '../../../page/site/site-server.ts';
import { shellQuote } from '../../../protocol/text/shell-quote.ts';
import { type TextOutput, wrap } from '../../../protocol/text/text-output.ts';
import { printOutage } from '../../../story/report/console-reporter.ts';
import { shippedFile } from '../../../story/shipped-experiments.ts';
import { fixedVariant } from '../../../story/variant-choice.ts';
import { openPage } from '../../live/page-access.ts';
import { whenAborted } from '../../live/start-up.ts';
import { interruptedExitCode, untilSignal } from '../../live/until-signal.ts';
import { formatColumns } from '../../shared/columns.ts';
import { terminalOutput } from '../../shared/terminal.ts';
import { printSurprises } from './outage-check.ts';

/** Where the page listens, if there is one, and how many runs go on at once. */
export interface OutageOptions {
  readonly port: number | undefined;
  readonly jobs: number;
}

/** Plays an outage, and serves its page until Ctrl-C. Returns the exit code. @throws InputError, FileError */
export async function showOutage(outage: OutageStory, { port, jobs }: OutageOptions): Promise<number> {
  const output = terminalOutput();
  const { print, colours } = output;
  const files = () => siteFiles(builtFolder, shippedExperiments({ [outage.name]: outage.file }));
  const site = port === undefined ? undefined : await openPage(port, () => serveSite(files(), port));
  printAbout(output, outage);
  if (site !== undefined) print(`page         ${site.url}#story=${encodeURIComponent(outage.name)}\n`);
  try {
    return await untilSignal(async (signal) => {
      const result = await playOutage(outage.file, [1], { jobs, signal });
      if (result === undefined) return interruptedExitCode;
      if (result.impact !== '')
        for (const line of wrap(`Impact in this run: ${result.impact}.`, output.width)) print(colours.bold(line));
      printSurprises(output, result);
      printNextSteps(output, outage);
      if (site !== undefined) {
        print('\nThe page is served until Ctrl-C.');
        await whenAborted(signal);
      }
      return result.surprises.length === 0 ? 0 : 1;
    });
  } finally {
    await site?.close();
  }
}

function printAbout(output: TextOutput, { story }: OutageStory): void {
  const { print, colours } = output;
  const width = Math.min(output.width, 100);
  print(colours.bold(story.name));
  for (const line of wrap(story.about ?? '', width)) print(line);
  if (story.outage !== undefined) printOutage(output, story.outage);
  print('');
  for (const [name, { about = '' }] of Object.entries(story.variants ?? {}))
    for (const line of wrap(`Variant ${name}: ${about}`, width)) print(line);
  print('');
}

function printNextSteps({ print }: TextOutput, { name, file, story }: OutageStory): void {
  const isShipped = resolve(file) === shippedFile(name);
  const run = `troupe run ${isShipped ? name : shellQuote(file)}`;
  const withFix = story.variants?.[fixedVariant] ? [[`${run} --variant fixed`, 'the same with the fix']] : [];
  print('');
  for (const line of formatColumns([[run, 'prints the timeline'], ...withFix])) print(line);
  if (isShipped) print(`To change it, copy ${shellQuote(file)}. troupe lab outages and troupe run accept the copy.`);
}
