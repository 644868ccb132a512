import type { ConfigurationDetails } from '../configuration/details.js';

/** What a probe has found about a cause, as far as the advice needs it. */
export type CauseDetails = ConfigurationDetails;
