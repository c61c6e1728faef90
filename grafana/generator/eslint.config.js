export { default } from '../../browser/eslint.config.js';
