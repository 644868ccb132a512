import type { ServerResponse } from 'node:http';
import { ExpectedError } from '../../../node-core/shared/expected-error.js';

/** An error response. Kubernetes clients print its message. */
export class ApiError extends ExpectedError {
  override readonly name = 'ApiError';
  readonly code: number;
  /** Kubernetes' word for the cause, such as `NotFound`. */
  readonly reason: string;
  readonly details: Readonly<Record<string, string>>;

  constructor(code: number, reason: string, message: string, details: Readonly<Record<string, string>> = {}) {
    super(message);
    this.code = code;
    this.reason = reason;
    this.details = details;
  }
}

/** The `Status` object that a client of Kubernetes expects with an error. */
export function statusJson({ code, reason, message, details }: ApiError): string {
  return JSON.stringify({
    kind: 'Status',
    apiVersion: 'v1',
    metadata: {},
    status: 'Failure',
    message,
    reason,
    details,
    code,
  });
}

export function notFound(message: string, details: Readonly<Record<string, string>> = {}): ApiError {
  return new ApiError(404, 'NotFound', message, details);
}

const warningMax = 1_000;

/** Adds a warning, which kubectl prints on stderr. A header takes only printable ASCII. */
export function addWarning(response: ServerResponse, text: string): void {
  const printable = text
    .slice(0, warningMax)
    .replaceAll('…', '...')
    .replace(/[^ -~]/gu, '?');
  response.appendHeader('Warning', `299 - ${JSON.stringify(printable)}`);
}
