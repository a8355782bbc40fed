// Runs one of the cases that a module of this folder exports: `main.mjs MODULE CASE [ARGUMENT]`.
const [module, name, ...args] = process.argv.slice(2);
const result = await (await import(`./${module}.mjs`))[name](...args);
if (result !== undefined) console.log(JSON.stringify(result));
