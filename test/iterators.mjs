/** fast-check needs `Iterator`. With this, `npm test` also runs on a machine whose own Node is still 20. */

if (!('Iterator' in globalThis)) await import('core-js/actual/iterator/index.js');
