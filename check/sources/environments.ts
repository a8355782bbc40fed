/** Tells the environment of a deployment by the words in its names, such as `overlays/prod-eu` or `values.staging.yaml`. */

/** The words of each environment. The one that is most like production comes first. */
const environmentWords = {
  production: /^(production|prd|live|(?!pre|non|not)[a-z]{0,6}prod)\d*$/,
  staging: /^(staging|stage|stg|(pre|non|not)prod(uction)?|uat|acc|acceptance|canary)\d*$/,
  development:
    /^(dev|devel|develop|development|test|testing|qa|integration|int|demo|sandbox|preview|review|branch|pr|ci|e2e|perf|ephemeral|local|localhost|minikube|kind|k3d)\d*$/,
} as const;

export type Environment = keyof typeof environmentWords;

/** Splits a name or a path into words in lower case. */
export function wordsOf(name: string): string[] {
  const joined = name.replace(/([a-z])([A-Z])/g, '$1 $2').toLowerCase();
  return joined.replace(/\b(pre|non|not)[-_ ]prod/g, '$1prod').match(/[a-z0-9]+/g) ?? [];
}

/** Returns the environment that a word stands for. */
export function environmentOfWord(word: string): Environment | undefined {
  return (Object.keys(environmentWords) as Environment[]).find((one) => environmentWords[one].test(word));
}

/** The words that nobody names an application by, unlike `review`, `integration` or `preview`. */
const plainWord =
  /^(staging|stage|stg|(pre|non|not)prod(uction)?|uat|dev|devel|develop|development|qa|minikube|k3d)\d*$/;

/**
 * Returns the environment of a name or a path. Of several the last counts, but only a plain word overrules production:
 * `live/staging` is staging, while `prod/review-service` is production.
 */
export function environmentOf(name: string): Environment | undefined {
  return wordsOf(name).reduce<Environment | undefined>(
    (found, word) => (found === 'production' && !plainWord.test(word) ? found : (environmentOfWord(word) ?? found)),
    undefined,
  );
}

/** Returns whether a path plainly names another environment than production: `web-dev` does, and `dev-portal` does not. */
export function namesOtherEnvironment(path: string): boolean {
  const names = path.split('/').map((name) => wordsOf(name.replace(/\.(ya?ml|json)$/, '')));
  const isPlain = (words: string[]) =>
    words.some((word, i) => plainWord.test(word) && (i === words.length - 1 || environmentOfWord(word) === 'staging'));
  return environmentOf(path) !== 'production' && names.some(isPlain);
}
