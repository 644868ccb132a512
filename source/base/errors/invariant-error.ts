/** A rule of the program itself is broken. The debug log records `message`, so it must not quote data. */
export class InvariantError extends Error {
  override readonly name = 'InvariantError';
}
