import { startCodeInputs, startPage } from '../common/index.js';
import { LoginGate } from './login.js';

startCodeInputs();
startPage(<LoginGate />, { relay: false });
