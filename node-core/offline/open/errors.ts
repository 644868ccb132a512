/** A file or data directory cannot be shown. The message is a sentence for the operator. */
export class OfflineError extends Error {
  override readonly name = 'OfflineError';
}
