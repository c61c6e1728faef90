import { startCodeInputs, startPage } from '../common/index.js';
import { App } from './App.js';
import '../common/styles/product-colours.css';
import './till.css';
import './counter.css';

startCodeInputs();
startPage(<App />);
