/** A queue for asynchronous tasks that must not overlap. */

/** Returns a function that runs each task after all earlier ones have settled. */
export function takeTurns(): <Result>(task: () => Promise<Result>) => Promise<Result> {
  let earlier: Promise<unknown> = Promise.resolve();
  return (task) => {
    const result = earlier.then(task);
    earlier = result.catch(() => {});
    return result;
  };
}
