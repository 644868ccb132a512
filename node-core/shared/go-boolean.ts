/** Parses as Go's strconv.ParseBool does. Undefined for a text that Go refuses. */
export function parseGoBoolean(text: string): boolean | undefined {
  if (/^(?:1|t|T|true|True|TRUE)$/u.test(text)) {
    return true;
  }
  return /^(?:0|f|F|false|False|FALSE)$/u.test(text) ? false : undefined;
}

/** Accepts the spellings of Go's flags and of YAML 1.1, for a setting that may come from either. */
export const isTrue = (text = ''): boolean => /^(?:1|t|true|y|yes|on)$/iu.test(text);
