/** Distinguishes failures that the operator can act on from defects of the program. */

/**
 * A failure that the program foresees. `message` is one sentence for the operator: what failed, where, and
 * what to do next. Any other error that does not come from the system is reported as a defect.
 */
export class ExpectedError extends Error {
  readonly #problem: string;

  /** @param options `advice` follows the problem in the message, for a caller that may replace it with its own */
  constructor(problem = '', options?: ErrorOptions & { readonly advice?: string }) {
    super(options?.advice === undefined ? problem : `${problem}; ${options.advice}`, options);
    this.#problem = problem;
  }

  get messageWithoutAdvice(): string {
    return this.#problem;
  }

  /**
   * Checked instead of `instanceof`: the built program's loader has its own copy of this class, and `proto/`
   * does not import it.
   */
  get isExpected(): true {
    return true;
  }
}

/** Node's `ERR_` codes report a misuse of its API, except these, which report the state of the host or a peer. */
const environmentCodes =
  /^ERR_(?:ACCESS_DENIED|DLOPEN_FAILED|FS_|O?SSL_|SOCKET_CONNECTION_TIMEOUT|STREAM_PREMATURE_CLOSE|SYSTEM_ERROR|TLS_CERT_|WORKER_OUT_OF_MEMORY)/u;

/** Returns true for an error of the operating system, TLS, zlib or LMDB, and for an aborted operation. */
function isSystemError(error: Error): boolean {
  if (error instanceof DOMException) {
    return error.name === 'AbortError' || error.name === 'TimeoutError';
  }
  const code = 'code' in error ? error.code : undefined;
  if (typeof code === 'string') {
    return !code.startsWith('ERR_') || environmentCodes.test(code);
  }
  return typeof code === 'number';
}

/** Returns true for anything thrown that is neither an `ExpectedError` nor an error of the system. */
export function isDefect(error: unknown): boolean {
  return !(error instanceof Error && ('isExpected' in error || isSystemError(error)));
}
