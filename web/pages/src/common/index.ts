// What the wallet, the till and the cash desk share.
import './styles/base.css';
import './styles/frame.css';
import './styles/controls.css';
import './styles/content.css';

export { useAccount } from './account.js';
export { useOnline, useRelay, useResume } from './connection.js';
export { download } from './download.js';
export { useFormat, type Format } from './format.js';
export { defineText, useLanguage, useLocale, type Language } from './i18n.js';
export { openLink, pageUrl, useLink } from './links.js';
export { BackupScreen } from './onboarding/Backup.js';
export { WalletGate } from './onboarding/WalletGate.js';
export { startPage } from './page.js';
export { useSite, useStallName, type Site } from './site.js';
export { keyValues, walletStore } from './storage/index.js';
export { Button, CopyButton } from './ui/Button.js';
export { Announce, Notice, Outcome, Spinner } from './ui/feedback.js';
export { Checkbox, TextField } from './ui/fields.js';
export { Icon, type IconName } from './ui/Icon.js';
export { Card, Facts, List, Row } from './ui/layout.js';
export { AmountField, Keypad, Money, TokenPicker } from './ui/money.js';
export { Address, Party } from './ui/Party.js';
export { QrCode } from './ui/QrCode.js';
export { Scanner } from './ui/Scanner.js';
export { Screen } from './ui/Screen.js';
export { useVisible } from './visibility.js';
