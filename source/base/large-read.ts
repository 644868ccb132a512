interface ReadCost {
  /** Keys or objects that the member sends or counts. */
  readonly keys?: number;
  readonly bytes?: number;
  readonly requests?: number;
}

/**
 * True if a read is worth mentioning to the operator. `--debug` logs the requests of every read. The time does not
 * count, because it depends on the load of the host.
 */
export const isLargeRead = ({ keys = 0, bytes = 0, requests = 0 }: ReadCost): boolean =>
  keys > 20_000 || bytes > 20_000_000 || requests > 1_000;
