import { startCodeInputs, startPage } from '../common/index.js';
import { App } from './App.js';
import './till.css';

startCodeInputs();
startPage(<App />);
