import { createDecryptingClient } from '../../kubernetes/encryption/decrypting-client.js';
import { getSessionPast } from './past.js';
import { perSession } from './per-session.js';

/** The client for values that are shown. It belongs to one session, and so to the keys of that cluster. */
export const getDecryptingClient = perSession((services) =>
  createDecryptingClient(getSessionPast(services).shownClient, services.openKeyring),
);
