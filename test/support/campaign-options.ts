import { parseArgs } from 'node:util';

/** The exit code of etcdscope for wrong usage. */
const badUsageCode = 64;

/** The command line options of a long random test. */
export interface CampaignOptions {
  count(name: string): number;
  text(name: string): string | undefined;
  has(name: string): boolean;
}

export interface CampaignUsage {
  /** The command, such as `npm run crash --`. */
  readonly command: string;
  /** A description in one or two sentences. */
  readonly summary: string;
  /** Options with a count. `otherwise` is the default. If it is undefined, the clock sets the value. */
  readonly counts: Readonly<
    Record<string, { readonly what: string; readonly defaultValue: number | undefined }>
  >;
  readonly texts?: Readonly<Record<string, string>>;
  /** Options that take one of `names`. `text` reads them. */
  readonly choices?: Readonly<Record<string, { readonly what: string; readonly names: readonly string[] }>>;
  readonly switches?: Readonly<Record<string, string>>;
  readonly examples: readonly string[];
}

/**
 * Reads `argv`. It prints the help if asked, and a message if an option is wrong, and then ends the process.
 */
export function campaignOptions(usage: CampaignUsage, argv = process.argv.slice(2)): CampaignOptions {
  const { counts, texts = {}, choices = {}, switches = {} } = usage;
  const named = (type: 'string' | 'boolean', names: Readonly<Record<string, unknown>>) =>
    Object.keys(names).map((name) => [name, { type }] as const);
  const options = Object.fromEntries([
    ...named('string', counts),
    ...named('string', texts),
    ...named('string', choices),
    ...named('boolean', switches),
    ['help', { type: 'boolean' } as const],
  ]);
  const values = parseValues(usage, argv, options);
  if (values['help'] === true) {
    process.stdout.write(helpOf(usage));
    process.exit(0);
  }
  for (const name of Object.keys(counts)) {
    const value = values[name];
    if (value !== undefined && !/^\d{1,15}$/.test(String(value))) {
      refuse(usage, `--${name} must be a number, not ${JSON.stringify(value)}`);
    }
  }
  for (const [name, { names }] of Object.entries(choices)) {
    const value = values[name];
    if (value !== undefined && !names.includes(String(value))) {
      refuse(usage, `--${name} must be one of ${names.join(', ')}`);
    }
  }
  const drawn = Date.now() % 1_000_000_000;
  return {
    count: (name) => Number(values[name] ?? counts[name]?.defaultValue ?? drawn),
    text: (name) => (typeof values[name] === 'string' ? values[name] : undefined),
    has: (name) => values[name] === true,
  };
}

type ParseOptions = Record<string, { readonly type: 'string' | 'boolean' }>;

function parseValues(
  usage: CampaignUsage,
  args: string[],
  options: ParseOptions,
): Readonly<Record<string, string | boolean | undefined>> {
  try {
    return parseArgs({ args, options }).values as Record<string, string | boolean | undefined>;
  } catch (error) {
    return refuse(usage, error instanceof Error ? error.message : String(error));
  }
}

function refuse({ command }: CampaignUsage, reason: string): never {
  process.stderr.write(`${reason}. Run \`${command} --help\` for all options\n`);
  process.exit(badUsageCode);
}

function helpOf({
  command,
  summary,
  counts,
  texts = {},
  choices = {},
  switches = {},
  examples,
}: CampaignUsage): string {
  const rows = [
    ...Object.entries(counts).map(([name, { what, defaultValue: otherwise }]) => [
      `--${name} N`,
      `${what} (default: ${otherwise ?? 'random'})`,
    ]),
    ...Object.entries(texts).map(([name, what]) => [`--${name} FILE`, what]),
    ...Object.entries(choices).map(([name, { what, names }]) => [
      `--${name} NAME`,
      `${what}: ${names.join(', ')}`,
    ]),
    ...Object.entries(switches).map(([name, what]) => [`--${name}`, what]),
  ];
  const lines = rows.map(([option = '', what = '']) => `  ${option.padEnd(16)}${what}\n`);
  return `${summary}\n\nUsage\n  ${command} [options]\n\nOptions\n${lines.join('')}\nExamples\n${examples.map((example) => `  ${command} ${example}\n`).join('')}`;
}
