/**
 * Gives the table of Kubernetes' messages a part of its own. The first frame needs the decoder's code, but not its
 * table of 110 kB. The decoder is synchronous, so it cannot use a dynamic import.
 */

import { packageFacts } from '../../source/kubernetes/codec/facts.ts';

const name = 'kubernetes-facts';

/** The name and the text of the part. See `source/startup/parts.ts`. */
export const factsPart = [
  name,
  `(function(require,exports){exports.table=()=>(${JSON.stringify(packageFacts)})})`,
];

export const loadFactsFromPart = {
  name,
  setup(build) {
    build.onLoad({ filter: /[\\/]codec[\\/]load-facts\.ts$/ }, () => ({
      contents: `export const loadPackageFacts = () => require('part:${name}/table');`,
    }));
  },
};
