/** How a controller under test is started. */

/** A command line, and what its environment has in addition. */
export interface ControllerCommand {
  readonly program: string;
  readonly args: readonly string[];
  readonly env: Readonly<Record<string, string>>;
}

/** Replaces `$KUBECONFIG` and the like in the variables that a user sets. */
export function expandVariables(
  variables: Readonly<Record<string, string>>,
  known: Readonly<Record<string, string>>,
): Record<string, string> {
  const expand = (value: string) => value.replace(/\$(?:\{(\w+)\}|(\w+))/g, (text, a, b) => known[a ?? b] ?? text);
  return Object.fromEntries(Object.entries(variables).map(([name, value]) => [name, expand(value)]));
}
