export interface Credentials {
  readonly accessKeyId: string;
  readonly secretAccessKey: string;
  readonly sessionToken?: string | undefined;
}

/** The settings that a message advises to correct. */
export type SettingNames = Readonly<Record<'endpoint' | 'region' | 'ca', string>>;

/** How to reach a store, as the settings of a program such as k3s say. What is undefined follows AWS's conventions. */
export interface StoreSettings {
  /** Names the settings in messages: `the settings of k3s`. */
  readonly origin: string;
  readonly names?: Partial<SettingNames>;
  /** A URL with its scheme. */
  readonly endpoint?: string | undefined;
  readonly region?: string | undefined;
  readonly credentials?: Credentials | undefined;
  readonly addressing?: 'path' | 'virtual' | undefined;
  /** PEM certificates that are trusted in addition to the usual authorities. */
  readonly ca?: string | undefined;
  readonly skipsVerification?: boolean | undefined;
  /** A URL. Empty for none, whatever the variables say. */
  readonly proxy?: string | undefined;
}

export interface BucketOptions {
  readonly environment: Readonly<Record<string, string | undefined>>;
  /** Ends all requests. */
  readonly signal: AbortSignal;
  /** The settings of this host for the bucket. Variables and a chosen profile come first. */
  readonly hostSettings?: StoreSettings | undefined;
  /** A sentence that follows the error about missing credentials. */
  readonly credentialsHint?: string | undefined;
  /** How long a request is retried after its first failure. The default is a minute. */
  readonly retryMs?: number | undefined;
}
