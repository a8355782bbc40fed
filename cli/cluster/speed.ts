/** `troupe cluster speed`: changes how fast the time of a live cluster goes. */

import { clusterArgs } from '../nats/reach-cluster.ts';
import { UsageError } from '../shared/arguments.ts';
import { defineCommand, positional } from '../shared/cli-command.ts';
import { requestTime } from './time-request.ts';

/** The command. */
export const command = defineCommand({
  description:
    'Changes the speed of a live cluster. Exit code: 0 done, 1 no cluster is running, or it refused, 2 bad usage.',
  examples: `EXAMPLES

  troupe cluster speed 10   ten times real time
  troupe cluster speed 0.1  slow enough to watch
  troupe cluster speed max  as fast as the machines can go
`,
  args: {
    speed: positional('Up to 1000 times real time, or max', { valueHint: 'N' }),
    ...clusterArgs,
  },
  run({ args }) {
    const factor = args.speed === 'max' ? 'max' : Number(args.speed);
    if (factor !== 'max' && !(factor > 0 && factor <= 1000)) {
      throw new UsageError(
        `the speed must be a number up to 1000 or max, not "${args.speed}"`,
        'write, for example, 10',
      );
    }
    return requestTime('speed', args, { do: 'speed', speed: factor });
  },
});
