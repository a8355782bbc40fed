node write-inputs.mjs
