/** The entrance for code that lists, checks or remembers the backups of a cluster. */

export { findScheduledDirectory, listKubesprayDirectories } from './collect/backups/backup-directories.js';
export { LocalEvidence, type LocalEvidenceOptions } from './collect/backups/local-evidence.js';
export { listSavedSnapshots, rememberSnapshot } from './collect/backups/saved-snapshots.js';
export { type KnownStore, listKnownStores, listOtherStores } from './collect/backups/stores/known-stores.js';
export { StoreChecks } from './collect/backups/stores/store-checks.js';
export { StoreMemory } from './collect/backups/stores/store-memory.js';
export { checkKeys } from './collect/kubernetes/backup-keys.js';
