/** The snapshot cannot be restored, or not to this place. */
export class RestoreError extends Error {
  override readonly name = 'RestoreError';
}
