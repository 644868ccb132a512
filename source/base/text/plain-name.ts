const namedByPeople = /^(?:\p{L}{1,40}|\p{L}{0,12}\d{1,4}\p{L}{0,4}|v\d+(?:alpha|beta)\d+)$/u;

/**
 * True for a name that people gave, such as `config`, `customresourcedefinitions` or `k8s.io`. False for a
 * name that may be a token, an id or somebody's address.
 */
export function isPlainName(name: string): boolean {
  const words = name.split(/[-_./ ]/u).filter((word) => word !== '');
  return name.length <= 80 && words.every((word) => namedByPeople.test(word) && !hasMixedCase(word));
}

/** Tokens such as `aGhQzWtR` change their case again and again, and names such as `kubeConfig` once or twice. */
const hasMixedCase = (word: string): boolean => (word.match(/\p{Ll}\p{Lu}/gu) ?? []).length > 2;
