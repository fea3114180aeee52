import js from '@eslint/js';
import globals from 'globals';

export default [
    js.configs.recommended,
    { files: ['src/Dashboard/Web/**'], languageOptions: { globals: globals.browser } },
    { ignores: ['src/Dashboard/Web/**'], languageOptions: { globals: globals.node } },
    // Browser tests send functions to the page.
    { files: ['tests/acceptance/Dashboard/**'], languageOptions: { globals: globals.browser } },
];
