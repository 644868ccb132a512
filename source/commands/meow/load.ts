/**
 * When meow is imported, it sorts licence names that this program never uses. The first `localeCompare` of a process loads
 * Node's collation tables, which would add a tenth to the start of every command.
 */

import { restoreCollation } from './plain-collation.js';

export { type AnyFlags, default as meow } from 'meow';

restoreCollation();
