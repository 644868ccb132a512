import { ExpectedError } from '../../node-core/ports/expected-error.js';

/** A server that this program starts cannot run on this host. That says nothing about the data that it was given. */
export class ServerFailureError extends ExpectedError {}
