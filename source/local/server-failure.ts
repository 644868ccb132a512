import { ExpectedError } from '../../node-core/shared/expected-error.js';

/** A server that this program starts cannot run on this host. That says nothing about the data that it was given. */
export class ServerFailureError extends ExpectedError {}
