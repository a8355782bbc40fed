/** What a part of the page says about itself. */

import type { ComponentType } from 'preact';

/** A part of the page with a file of its own. */
export interface PagePart {
  /** Over the whole page; on the stage, below its headline; or beside others between the stage and the time. */
  readonly place: 'cover' | 'stage' | 'dock';
  /**
   * What the button in the top line says, and the key that does the same. A part without a name stands there while it
   * is offered.
   */
  readonly name?: string;
  readonly key?: string;
  /** Whether this run offers it. It is asked again when a signal changes that it has read. */
  isOffered(): boolean;
  /** Whether a part with a name is open until the viewer decides. By default it is not. */
  readonly isOpenAtFirst?: boolean;
  load(): Promise<ComponentType>;
}
