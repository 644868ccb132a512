import { safeText } from '../base/text/safe-text.js';

/** Returns the value, or undefined if it was not read. So undefined does not prove that there is no fault. */
export const findValue = <T>(result: ProbeResult<T> | undefined): T | undefined =>
  result?.known === true ? result.value : undefined;

/** Returns the reason of the first observation that failed. */
export function findFailure(...results: readonly (ProbeResult<unknown> | undefined)[]): string | undefined {
  const failed = results.find((result) => result?.known === false);
  return failed && safeText(failed.why.message);
}

export function buildProbeFailure(reason: ProbeFailureReason, message: string): ProbeResult<never> {
  return { known: false, why: { reason, message } };
}

/** A response, or the reason why it is missing. */
export type ProbeResult<T> =
  { readonly known: true; readonly value: T } | { readonly known: false; readonly why: ProbeFailure };

export interface ProbeFailure {
  readonly reason: ProbeFailureReason;
  /** One sentence. */
  readonly message: string;
  /** Set with the reason `tls` if this client has no CA file or no certificate for the member. */
  readonly lacksTlsFile?: true;
}

export type ProbeFailureReason =
  /** Nothing listens there, or the network does not lead there. */
  | 'unreachable'
  /** No response came before the timeout. */
  | 'timeout'
  | 'tls'
  /** The server that responds belongs to another cluster. */
  | 'other-cluster'
  | 'no-leader'
  /** This user may not ask for it. */
  | 'not-permitted'
  /** The server does not know the request. */
  | 'not-supported'
  /** No request was sent, because no URL that may be used leads to the member. */
  | 'not-asked'
  /** No advertised URL can be reached from this host, as behind a tunnel, and nothing shows that the member is down. */
  | 'out-of-reach'
  /** The member was added and has never started. */
  | 'not-started'
  | 'failed';
