import { startPage } from '../common/index.js';
import { LANGUAGE_FILES } from '../common/language-files.js';
import { App } from './app.js';
import './wallet.css';

startPage(<App />, { languages: LANGUAGE_FILES });
