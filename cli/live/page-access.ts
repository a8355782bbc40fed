/** The options of commands that serve the live page. */

import type { PageRecording } from '../../page/snapshot/recording-requests.ts';
import { FileError } from '../../protocol/text/file-error.ts';
import { InputError } from '../../protocol/text/input-error.ts';
import { isTurnedOff, UsageError } from '../shared/arguments.ts';
import { flag, option, under } from '../shared/cli-command.ts';
import { parsePort } from '../shared/ports.ts';
import { parseListenHost } from './listen-address.ts';

/** Where the page is served, and who may use it. */
export interface PageAccess {
  readonly port: number;
  readonly host: string;
  readonly isReadOnly: boolean;
  readonly showsSecrets?: boolean;
  /** The recording of a run that is over, by which the page searches it and plays it again. */
  readonly recording?: PageRecording;
}

/** The options of the page. */
export const pageArgs = under('page', {
  page: flag('Serves a web page that shows the cluster, with time controls'),
  'page-port': option('PORT', 'The port of the page (default: any free port)'),
  'page-listen': option('ADDRESS', 'The address that the page listens on (default: loopback)'),
  'page-read-only': flag('Makes the page read-only'),
  'page-show-secrets': flag('Shows the values of Secrets in the page'),
});

type PageArgs = { readonly [Name in keyof typeof pageArgs]?: string | boolean | undefined };

/** Parses the options of the page; undefined where none is wanted. `isUsual` is for neither option. @throws UsageError */
export function parsePageAccess(args: PageArgs, isUsual = false): PageAccess | undefined {
  const { 'page-port': port, 'page-listen': host, 'page-read-only': isReadOnly } = args;
  const showsSecrets = args['page-show-secrets'] === true;
  const hasOptions = port !== undefined || host !== undefined || isReadOnly === true || showsSecrets;
  if (isTurnedOff(args, 'page')) {
    if (!hasOptions) return undefined;
    throw new UsageError('--no-page cannot be used with other page options', 'omit --no-page');
  }
  if (args.page !== true && !hasOptions && !isUsual) return undefined;
  return {
    port: parsePort(String(port ?? '0'), 'page-port'),
    host: parseListenHost(host?.toString(), 'page-listen', 'page-port') ?? '127.0.0.1',
    isReadOnly: isReadOnly === true,
    ...(showsSecrets && { showsSecrets }),
  };
}

/** Opens a page. @throws InputError where its port is taken; FileError where its trace cannot be shown */
export async function openPage<Page>(port: number, open: () => Promise<Page>): Promise<Page> {
  try {
    return await open();
  } catch (error) {
    if (error instanceof FileError) throw error;
    const fix = 'choose another one with --page-port, or 0 for any free port';
    throw new InputError([{ file: `port ${port}`, what: (error as Error).message, fix }]);
  }
}
