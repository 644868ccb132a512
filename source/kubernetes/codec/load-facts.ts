/** The build replaces this file, so that the program reads the table only when it decodes its first object. */

import { packageFacts } from './facts.js';

export const loadPackageFacts = (): typeof packageFacts => packageFacts;
