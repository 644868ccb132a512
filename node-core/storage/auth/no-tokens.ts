import { AuthError } from './errors.js';
import type { TokenProvider } from './types.js';

/** `--auth-token ''`: users cannot log in with a password. Client certificates identify them. */
export const noTokens: TokenProvider = {
  drawPrefix: () => '',
  assign: () => {
    throw new AuthError('login-failed');
  },
  find: () => undefined,
  forgetUser: () => undefined,
  forgetAll: () => undefined,
};
