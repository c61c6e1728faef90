// The page of "meshpay demo --web". Only that command serves it; a web node does not.
import { render } from 'preact';
import { startLanguage } from '../common/i18n.js';
import '../common/index.js';
import { App } from './App.js';
import './demo.css';

// The link of a later demo on the same port differs only in its fragment.
addEventListener('hashchange', () => location.reload());

const root = document.getElementById('app');
if (!root) throw new Error('the page has no element with the id "app"');
void startLanguage([]).then(() => {
  root.replaceChildren();
  render(<App />, root);
});
