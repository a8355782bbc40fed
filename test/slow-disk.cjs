/** Preloaded into a process, this delays each write to a journal, so that `kill -9` loses what is not yet synced. */

const { open } = require('node:fs/promises');
const timers = require('node:timers/promises');

open(__filename).then((file) => {
  const files = Object.getPrototypeOf(file);
  const { write } = files;
  files.write = async function (...args) {
    await timers.setTimeout(60);
    return write.apply(this, args);
  };
  return file.close();
});
