/** Returns the name of a protobuf enum's value, or the number if it has none. */
export const enumName = (names: Readonly<Record<string, number>>, value: number): string =>
  Object.keys(names).find((name) => names[name] === value) ?? String(value);
