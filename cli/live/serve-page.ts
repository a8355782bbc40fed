/** Serves the page of a live cluster that runs in this process. */

import type { Cluster } from '../../cluster/cluster.ts';
import { version } from '../../engine/process/version.ts';
import { LivePage } from '../../page/live/live-page.ts';
import { openPage, type PageAccess } from './page-access.ts';

/** A page that is served until `close`. */
export interface ServedPage {
  readonly url: string;
  close(): Promise<void>;
}

/** Starts to serve. `answer` carries out the page's requests, as the control socket does. @throws InputError */
export async function servePage(
  cluster: Cluster,
  access: PageAccess,
  answer: (request: unknown) => unknown,
): Promise<ServedPage> {
  const { page, url } = await openPage(access.port, () =>
    LivePage.start({ ...access, cluster, name: cluster.spec.name, version: version(), command: 'troupe up', answer }),
  );
  return { url, close: () => page.close() };
}
