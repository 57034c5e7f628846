// ESLint's recommended rules, for modules that run in a browser.
import { createRequire } from 'node:module';

// The packages are installed below target, not beside this file.
const require = createRequire(new URL('../../../../target/eslint/', import.meta.url));

export default [
  require('@eslint/js').configs.recommended,
  { languageOptions: { globals: require('globals').browser } },
];
