/** The variables of a shell. Its parameters (`$1`, `$#`) are among them. */

/** The part of a shell that holds its variables. */
interface VariableTable {
  readonly variables: Map<string, string>;
  unexported?: Set<string> | undefined;
  variableBytes: number;
  changes: number;
}

/** A variable's name, its value, and whether it was exported. */
export type SavedVariable = readonly [string, string | undefined, boolean];

const variableOverheadBytes = 32;

/** Sets a variable, or removes it. A new one is exported. */
export function storeVariable(proc: VariableTable, name: string, value: string | undefined): void {
  const before = proc.variables.get(name);
  if (before === value) return;
  const none = -name.length - variableOverheadBytes;
  proc.variableBytes += (value?.length ?? none) - (before?.length ?? none);
  if (value === undefined) proc.variables.delete(name);
  else proc.variables.set(name, value);
  proc.changes++;
}

/** Says whether the programs that a shell starts get a variable. */
export function setExported(proc: VariableTable, name: string, isExported: boolean): void {
  if (isExported) proc.unexported?.delete(name);
  else proc.unexported = (proc.unexported ?? new Set()).add(name);
}

/** Removes the variables that a new program does not get. */
export function dropUnexported(proc: VariableTable): void {
  for (const name of proc.unexported ?? []) storeVariable(proc, name, undefined);
  proc.unexported = undefined;
}

/** Returns the environment of the programs that a shell starts. */
export function exportedVariables({ variables, unexported }: VariableTable): [string, string][] {
  return [...variables].filter(([name]) => !/^(\d+|[@*#!$])$/.test(name) && !unexported?.has(name));
}

/** Returns a variable as it is now, for `restoreVariables`. */
export function saveVariable({ variables, unexported }: VariableTable, name: string): SavedVariable {
  return [name, variables.get(name), !unexported?.has(name)];
}

/** Gives variables the values that were saved first. */
export function restoreVariables(proc: VariableTable, saved: readonly SavedVariable[]): void {
  if (saved.some(([name]) => name === '#')) setParameters(proc, []);
  for (const [name, value, isExported] of saved.toReversed()) {
    storeVariable(proc, name, value);
    setExported(proc, name, isExported);
  }
}

/** Returns the variables that hold these parameters. */
export function parameterVariables(parameters: readonly string[]): Record<string, string> {
  return { ...Object.fromEntries(parameters.map((value, i) => [`${i + 1}`, value])), '#': `${parameters.length}` };
}

/** Returns `$1`, `$2` and so on. */
export function parametersOf({ variables }: VariableTable): string[] {
  return Array.from({ length: Number(variables.get('#') ?? 0) }, (_, i) => variables.get(`${i + 1}`) ?? '');
}

/** Replaces the parameters. */
export function setParameters(proc: VariableTable, parameters: readonly string[]): void {
  const count = Math.max(parameters.length, Number(proc.variables.get('#') ?? 0));
  for (let i = 0; i < count; i++) storeVariable(proc, `${i + 1}`, parameters[i]);
  storeVariable(proc, '#', `${parameters.length}`);
}

/** Returns the parameters as they are now, for `restoreVariables`. */
export function saveParameters(proc: VariableTable): SavedVariable[] {
  return Object.keys(parameterVariables(parametersOf(proc))).map((name) => saveVariable(proc, name));
}

/** Returns the name with which a shell begins its messages: `$0`. */
export function shellName({ variables }: VariableTable): string {
  return variables.get('0') ?? 'sh';
}
