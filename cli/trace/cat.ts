/** `troupe trace cat`: lists the messages of a trace. */

import { refuseExtra } from '../shared/arguments.ts';
import { defineCommand } from '../shared/cli-command.ts';
import { traceArg } from '../shared/recording.ts';
import { listingArgs, listTrace } from './listing.ts';
import { selectionArgs } from './selection.ts';

/** The command. */
export const command = defineCommand({
  description:
    'Lists the messages of a trace, one per line: arrival time, latency, type, id, receiver and content. A lost message says why; one that never arrived is shown as sent. Exit code: 0 done, 1 the trace is incomplete or unreadable, 2 bad usage.',
  examples: `EXAMPLES

  troupe trace cat run.troupe --subject 'node.node-1.>'         everything on a node
  troupe trace cat run.troupe --object pod/web -n default       the whole life of a pod
  troupe trace cat run.troupe --type 'object.*' --start 2m --until 150s
  troupe trace cat run.troupe --cause c.client.admin#12 --tree  the effects of a message
  troupe trace cat run.troupe --why c.node.node-1.kubelet#80    the causes of a message
  troupe trace cat run.troupe --column etcd --column 'one=node.node-1.>'
`,
  args: { trace: traceArg, ...selectionArgs, ...listingArgs },
  run({ args, rawArgs }) {
    refuseExtra(args._, 1);
    return listTrace(args.trace, { args, rawArgs });
  },
});
