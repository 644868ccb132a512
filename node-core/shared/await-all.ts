/**
 * Like `Promise.all`, but it settles only when all work has ended, so that the caller can clean up. It throws the error of
 * the first argument that failed, whichever failed sooner.
 */
export async function awaitAll<const Work extends readonly unknown[]>(...work: Work) {
  await Promise.allSettled(work);
  for (const each of work) {
    await each;
  }
  return Promise.all(work);
}
