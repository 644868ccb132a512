/**
 * Stands for `node:process` in the parts. For each of Ink's 16 default imports of the real module, esbuild would copy
 * all its properties at every start. An import of another name fails the build.
 */

export default process;
export const { cwd, env } = process;
