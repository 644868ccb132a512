export interface ListedObject {
  readonly key: string;
  readonly bytes: number;
  /** When it was stored, by the server's clock. */
  readonly modifiedAtMs: number;
  readonly etag: string;
  /** Set if a listing gives it one of the `archiveClasses`. It can be read while a restored copy lasts. */
  readonly isArchived?: true;
}

/** Objects of these classes must be restored before a read, which takes minutes to days. */
export const archiveClasses: ReadonlySet<string> = new Set(['GLACIER', 'DEEP_ARCHIVE']);

export interface StoredObject extends ListedObject {
  /** By lower-case name, without `x-amz-meta-`. */
  readonly metadata: Readonly<Record<string, string>>;
}

export interface Listing {
  readonly objects: readonly ListedObject[];
  /** The directories below the prefix, each ending with a slash. Empty in a recursive listing. */
  readonly prefixes: readonly string[];
}

export interface ListOptions {
  readonly isRecursive: boolean;
  /** Gets the number of entries so far, after each page. */
  readonly onProgress?: (count: number) => void;
}

export interface Upload {
  readonly chunks: AsyncIterable<Uint8Array>;
  /** The expected size, from which the size of the parts follows. It may be off by half. */
  readonly bytes: number;
  /** ASCII values by lower-case name, without `x-amz-meta-`. */
  readonly metadata?: Readonly<Record<string, string>>;
}

/** A multipart upload that was neither completed nor aborted. Its parts are billed. */
export interface UnfinishedUpload {
  readonly key: string;
  readonly id: string;
  readonly startedAtMs: number;
}

export interface LifecycleRule {
  readonly id: string;
  readonly isEnabled: boolean;
  readonly prefix: string;
  /** True if it applies only to objects with certain tags. */
  readonly hasTagFilter: boolean;
  /** It applies only to objects with more bytes than this. */
  readonly bytesAbove: number | undefined;
  /** It applies only to objects with fewer bytes than this. */
  readonly bytesBelow: number | undefined;
  /** Its transitions spare objects with fewer bytes than this. */
  readonly transitionBytesMin?: number;
  /** When it removes the current version of an object. */
  readonly expiration: { readonly days: number } | { readonly atMs: number } | undefined;
  /** The storage classes to which it moves objects, such as `GLACIER`. */
  readonly transitions: readonly { readonly days: number | undefined; readonly storageClass: string }[];
}

/**
 * One bucket. Each method retries what S3 says can be retried, and throws an `S3Error` or the reason of the signal that
 * the bucket was opened with.
 */
export interface Bucket {
  readonly name: string;
  /** The scheme, host and port of its server. Undefined for AWS. */
  readonly server?: string | undefined;
  /** Reads all pages, in the order of the keys. More than a million entries are refused. */
  list(prefix: string, options: ListOptions): Promise<Listing>;
  /** @returns undefined if the bucket has no such object */
  stat(key: string): Promise<StoredObject | undefined>;
  /** Reads bytes `start` up to, but without, `end`. It resumes after a cut, and fails if the object is replaced meanwhile. */
  read(object: ListedObject, start?: number, end?: number): AsyncIterable<Uint8Array>;
  /** Stores an object in parts with checksums, or replaces it. After a failure or the signal, the upload is aborted. */
  write(key: string, upload: Upload): Promise<void>;
  remove(key: string): Promise<void>;
  listUnfinishedUploads(prefix: string): Promise<readonly UnfinishedUpload[]>;
  abortUpload(upload: UnfinishedUpload): Promise<void>;
  readTags(key: string): Promise<ReadonlyMap<string, string>>;
  readLifecycle(): Promise<readonly LifecycleRule[]>;
}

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
