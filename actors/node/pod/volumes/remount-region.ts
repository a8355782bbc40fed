/** The region of the pod worker's statechart that keeps the files of ConfigMaps and Secrets up to date. */

const isAboutSource = { type: 'isAbout', params: { what: 'remount' } } as const;
const lost = { guard: isAboutSource, actions: 'loseSource', target: '.waiting' } as const;

/**
 * The kubelet watches the objects, and mounts their volumes anew whenever it syncs the pod: when the pod changes, and
 * every 60 to 90 s.
 *
 *   unmounted ─► mounted: watches   following ⇄ waiting (a watch has ended)
 *       └─► none          files     current ── a source has changed ─► outdated ── next sync ─► mounting ─► current
 */
export const remountRegion = {
  initial: 'unmounted',
  on: {
    'pod.gone': '.closed',
    'pod.ending': '.none',
    'volumes.ready': [{ guard: 'hasChangingFiles', target: '.mounted' }, { target: '.none' }],
  },
  states: {
    unmounted: {},
    mounted: {
      type: 'parallel',
      exit: 'unfollowSources',
      states: {
        watches: {
          initial: 'following',
          on: {
            'request.succeeded': { guard: isAboutSource, actions: 'handleSourceList' },
            'object.changed': { actions: 'handleSourceChange' },
            'request.refused': lost,
            'request.expired': lost,
            'stream.broken': lost,
          },
          states: { following: { entry: 'followSources' }, waiting: { after: { watchBackoff: 'following' } } },
        },
        files: {
          initial: 'current',
          on: { 'pod.changed': '.mounting' },
          states: {
            current: { on: { 'files.outdated': 'outdated' } },
            outdated: { entry: 'planRemount', after: { remountPeriod: 'mounting' } },
            mounting: { entry: 'remountVolumes', on: { 'files.current': 'current', 'files.outdated': 'outdated' } },
          },
        },
      },
    },
    none: {},
    closed: { type: 'final' },
  },
} as const;
