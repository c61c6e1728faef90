import { startPage } from '../common/index.js';
import { PhoneTest } from './PhoneTest.js';

startPage(<PhoneTest />);
