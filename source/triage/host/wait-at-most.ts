/**
 * Waits a limited time for a read, because a network or failing disk may hang forever.
 * @returns `otherwise` when the read takes longer, or fails
 */
export async function waitAtMost<T>(reading: Promise<T>, otherwise: T, timeoutMs = 2_000): Promise<T> {
  let timer: NodeJS.Timeout | undefined;
  const late = new Promise<T>((resolve) => {
    timer = setTimeout(resolve, timeoutMs, otherwise);
  });
  try {
    return await Promise.race([reading.catch(() => otherwise), late]);
  } finally {
    clearTimeout(timer);
  }
}
