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

/** Returns the environment of a name or a path. Of several, the last counts: `prod/web-preview` is a preview. */
export function environmentOf(name: string): Environment | undefined {
  return wordsOf(name).map(environmentOfWord).findLast(Boolean);
}
