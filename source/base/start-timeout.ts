/**
 * `AbortSignal.timeout` that also works inside `AbortSignal.any`. Older releases of Node 22 collect a timeout signal
 * without a listener as garbage, and the combined signal then never aborts.
 */
export function startTimeout(timeoutMs: number): AbortSignal {
  const signal = AbortSignal.timeout(timeoutMs);
  signal.addEventListener('abort', () => {}, { once: true });
  return signal;
}
