/** Changes to the text of packages. The build applies them, and so does the loader of tests and benchmarks. */

/** @param replacements pairs of a pattern and its replacement, for the files that match `filter` */
const edit = (name, filter, ...replacements) => ({ name, filter, replacements });

/**
 * Returns the changed text of a file.
 * @throws Error if a new version of the package no longer has the text that is replaced
 */
export const applyEdit = ({ name, replacements }, file, text) =>
  replacements.reduce((source, [from, to]) => {
    if (source.search(from) < 0) {
      throw new Error(
        `${file} is not the version that scripts/build/package-edits.mjs knows: look at ${name} again`,
      );
    }
    return source.replace(from, to);
  }, text);

/** Removes Ink's development code, which has top-level awaits and loads devtools. */
const stripInkDevelopment = edit('strip-ink-development', /[\\/]ink[\\/]build[\\/]reconciler\.js$/, [
  /^if \(process\.env\['DEV'\] === 'true'\) \{[\s\S]*?^\}\n/gmu,
  '',
]);

/**
 * Speeds up frames. Ink splits each line into cells with their colours and joins them again, because writes
 * may overlap. This program always writes whole lines that do not overlap, so the lines can be used directly.
 */
const keepWholeLines = edit('keep-whole-lines', /[\\/]ink[\\/]build[\\/]output\.js$/, [
  /^ {4}get\(\) \{\n/mu,
  `    get() {
        const lines = new Array(this.height).fill(undefined);
        const put = (line, y) => {
            if (!(y in lines) || lines[y] !== undefined) return false;
            lines[y] = line.trimEnd();
            return true;
        };
        const areWhole = this.operations.every(({ type, x, y, text, transformers }) =>
            type === 'write' && x === 0 && text.split('\\n').every((line, index) =>
                put(transformers.reduce((changed, transform) => transform(changed, index), line), y + index)));
        if (areWhole) return { output: lines.map((line) => line ?? '').join('\\n'), height: lines.length };
`,
]);

/**
 * Sends a frame, with the codes for its beginning and its end, to the terminal in one write instead of three.
 */
const writeFramesAtOnce = edit(
  'write-frames-at-once',
  /[\\/]ink[\\/]build[\\/]ink\.js$/,
  [
    /(?<=if \(shouldSync && shouldWrite\) \{\n +)(?=this\.options\.stdout\.write\(bsu\);)/u,
    'this.options.stdout.cork?.();',
  ],
  [
    /(?<=if \(shouldSync && shouldWrite\) \{\n +this\.options\.stdout\.write\(esu\);)/u,
    'this.options.stdout.uncork?.();',
  ],
);

/**
 * Loads Yoga synchronously. Yoga reads its own data URL with `fetch`, which makes Node load its whole HTTP
 * client and costs 20 ms at each start. Its own base64 decoder costs another 5 ms. No module has to wait for
 * it with a top-level await.
 */
const loadYogaAtOnce = edit(
  'load-yoga-at-once',
  /[\\/]yoga-layout[\\/]dist[\\/]binaries[\\/]/,
  [
    /\(function\(\)\{return w\|\|"function"!=typeof WebAssembly\.instantiateStreaming[\s\S]*?\}\)\(\)\.catch\(ca\);return\{\}/u,
    'a(new WebAssembly.Instance(new WebAssembly.Module(Buffer.from(H.slice(37),"base64")),d));return{}',
  ],
  [/return loadYoga\.ready/u, 'return h'],
);
const beginYogaAtOnce = edit('begin-yoga-at-once', /[\\/]yoga-layout[\\/]dist[\\/]src[\\/]index\.js$/, [
  /await loadYoga\(\)/u,
  'loadYoga()',
]);

/**
 * Skips a check for plain texts. Several times a frame, Ink splits each text into its escape sequences,
 * character by character, to remove those that would move the cursor. Texts with only plain characters and
 * colours do not need this.
 */
const passPlainTexts = edit('pass-plain-texts', /[\\/]ink[\\/]build[\\/]sanitize-ansi\.js$/, [
  /^ {4}if \(!hasAnsiControlCharacters\(text\)\) \{\n/mu,
  `    if (!/[^ -~\\u00a1-\\u02ff\\u2000-\\u20cf\\u2100-\\u2bff\\u001b]|\\u001b(?!\\[[\\d;]*m)/.test(text)) return text;
    if (!hasAnsiControlCharacters(text)) {
`,
]);

/**
 * Creates segmenters when they are first used. The first one takes 15 ms and each further one 4 ms, and six
 * modules create one at the start. Most frames need none.
 */
const segmenterWhenUsed = [
  /(?<=^const \w+ = )new Intl\.Segmenter\((.*)\);$/mu,
  '{ segment(text) { return (this.made ??= new Intl.Segmenter($1)).segment(text); } };',
];
const makeSegmentersWhenUsed = edit(
  'make-segmenters-when-used',
  /[\\/]((string-width|wrap-ansi)[\\/]index|slice-ansi[\\/]tokenize-ansi|ansi-tokenize[\\/]build[\\/]tokenize)\.js$/,
  segmenterWhenUsed,
);

/**
 * Ink compares lines of ASCII characters without splitting them into graphemes. This adds the symbols that
 * the program draws.
 */
const compareSignsAtOnce = edit(
  'compare-signs-at-once',
  /[\\/]ink[\\/]build[\\/]line-update\.js$/,
  segmenterWhenUsed,
  [/(?<=^const printableAscii = )\/\^\[ -~\]\*\$\/u;/mu, '/^[ -~\\u2500-\\u25fc·×–−…←↑→↓⏎✔✖❯]*$/u;'],
);

/**
 * Removes two features of meow that are not used here: normalizing a package.json, and running other
 * programs. Each start would read 100 kB for them, and load a built-in module in 3 ms.
 */
const dropPackageNormalizer = edit(
  'drop-package-normalizer',
  /[\\/]meow[\\/]build[\\/]dependencies\.js$/,
  [
    /^var normalizeExports = .*\nconst normalizePackageData = .*$/mu,
    'const normalizePackageData = () => {};',
  ],
  [/^import \{ execFile \} from 'node:child_process';$/mu, 'const execFile = () => {};'],
);

/**
 * Tells IPv6 addresses from IPv4 by their colon. Node compiles a large regular expression for it, which takes longer than
 * opening the connection. grpc-js has checked the addresses before.
 */
const tellAddressesApart = edit(
  'tell-addresses-apart',
  /[\\/]grpc-js[\\/]build[\\/]src[\\/](load-balancer-pick-first|subchannel-address)\.js$/,
  [/\(0, net_1\.isIPv6\)\(([\w[\]]+\.host)\)/gu, "$1.includes(':')"],
);

/**
 * Copies each piece of an answer to its place when it arrives. grpc-js keeps all pieces and joins them at the end. Those of
 * large answers then grow old, and V8 has to look through its whole heap to free them.
 */
const copyPiecesAtOnce = edit(
  'copy-pieces-at-once',
  /[\\/]grpc-js[\\/]build[\\/]src[\\/]stream-decoder\.js$/,
  [
    /(?<=^ +)this\.readMessageRemaining = this\.readMessageSize;$/mu,
    `this.readMessageRemaining = this.readMessageSize;
                        this.framedMessage = Buffer.allocUnsafe(this.readMessageSize + 5);
                        this.readCompressFlag.copy(this.framedMessage, 0);
                        this.readPartialSize.copy(this.framedMessage, 1);`,
  ],
  [
    /this\.readPartialMessage\.push\(data\.slice\(readHead, readHead \+ toRead\)\);/u,
    'data.copy(this.framedMessage, this.framedMessage.length - this.readMessageRemaining, readHead, readHead + toRead);',
  ],
  [
    /const framedMessageBuffers = \[[\s\S]*?const framedMessage = Buffer\.concat\(.*\);$/mu,
    'const { framedMessage } = this;\nthis.framedMessage = undefined;',
  ],
);

/**
 * Stops lmdb from calling V8 directly on Node 22. Only a module that was compiled for that version of Node
 * could do this.
 */
const useNodeApiAlone = edit('use-node-api-alone', /[\\/]lmdb[\\/]node-index\.js$/, [
  /versions\.v8 && \+majorVersion == nativeAddon\.version\.nodeCompiledVersion/u,
  'false',
]);

/**
 * Removes a function that lmdb creates from text with `eval`, because the bundle changes the names in it. It
 * reads keys as text, and all keys here are bytes.
 */
const dropKeysOfText = edit('drop-keys-of-text', /[\\/]ordered-binary[\\/]index\.js$/, [
  /\beval\(makeStringBuilder\(\)\)/u,
  "() => { throw new Error('a key was read as text'); }",
]);

export const packageEdits = [
  stripInkDevelopment,
  keepWholeLines,
  writeFramesAtOnce,
  compareSignsAtOnce,
  loadYogaAtOnce,
  beginYogaAtOnce,
  passPlainTexts,
  makeSegmentersWhenUsed,
  dropPackageNormalizer,
  tellAddressesApart,
  copyPiecesAtOnce,
  useNodeApiAlone,
  dropKeysOfText,
];
