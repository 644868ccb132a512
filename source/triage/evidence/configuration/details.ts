/** What the checks of the configuration have found, as far as the advice needs it. */
export type ConfigurationDetails = { readonly kind: 'configuration' };
