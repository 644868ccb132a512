/** A rescue or a rejoin cannot continue. The message is one sentence of safe text. */
export class RescueError extends Error {
  override readonly name = 'RescueError';
}
