import type { Validity } from '../../../host/credentials/validity.js';

/** The certificate that a member serves on one of its ports. Dates are wall time, in milliseconds. */
export interface CertificateEvidence extends Validity {
  readonly subject: string;
  readonly issuer?: string;
  /** The authority key identifier in hex. Old certificates lack it. */
  readonly issuerKey?: string | undefined;
}
