import { startPage } from '../common/index.js';
import './console.css';
import { LoginGate } from './login.js';

startPage(<LoginGate />, { relay: false });
