/**
 * Tells dependency-cruiser that an import of `.js` means a TypeScript file. Otherwise each import first fails to resolve,
 * and is then retried. It accepts this option only in the form of a webpack configuration.
 */
module.exports = { resolve: { extensionAlias: { '.js': ['.ts', '.tsx', '.js'] } } };
