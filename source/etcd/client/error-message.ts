/** The message of anything that was thrown. An `EtcdError` has a whole sentence. */
export function errorMessage(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}
