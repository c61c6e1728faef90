import type { VNode } from 'preact';
import { useEffect, useRef, useState } from 'preact/hooks';
import icon from '../common/icon.svg';
import { Notice, type Site, Spinner, useLanguage } from '../common/index.js';
import { storedLogin } from '../till/session.js';
import type { Settings } from './api.js';
import { CommitteePanel } from './CommitteePanel.js';
import { Device } from './Device.js';
import { startScanning } from './scanning.js';
import { type Setup, setUp } from './setup.js';
import { useText } from './text.js';

export function App(): VNode {
  const t = useText();
  const language = useLanguage();
  const [setup, setSetup] = useState<Setup>();
  useEffect(() => void setUp().then(setSetup, () => setSetup({ kind: 'storageFailed' })), []);
  useEffect(() => void (document.documentElement.lang = language), [language]);

  return (
    <div class="demo">
      <header class="demo-header">
        <img src={icon} alt="" />
        <h1>MeshPay</h1>
        <p class="muted">{t.tagline}</p>
        {setup?.kind === 'ready' && (
          <nav>
            {setup.settings.exampleSales > 0 && (
              <p class="muted small">{t.examples(setup.settings.exampleSales)}</p>
            )}
            <a href={`/desk#login=${setup.settings.cashier}`} target="_blank">
              {t.desk}
            </a>
            <a href={`/console#login=${setup.settings.organiser}`} target="_blank">
              {t.console}
            </a>
          </nav>
        )}
      </header>
      {setup === undefined ? (
        <Spinner />
      ) : setup.kind === 'ready' ? (
        <Stage site={setup.site} settings={setup.settings} />
      ) : (
        <Notice kind="error">{t[setup.kind]}</Notice>
      )}
    </div>
  );
}

function Stage({ site, settings: { tills } }: { site: Site; settings: Settings }): VNode {
  const t = useText();
  const tillFrame = useRef<HTMLIFrameElement>(null);
  const walletFrame = useRef<HTMLIFrameElement>(null);
  const [till, setTill] = useState(tills[0]);
  const [sales, setSales] = useState(0);
  /** A narrow window has room for one device. */
  const [front, setFront] = useState<'till' | 'wallet'>('till');

  useEffect(() => {
    if (!tillFrame.current || !walletFrame.current) return undefined;
    return startScanning(tillFrame.current, walletFrame.current, site.committee, () => {
      setSales((count) => count + 1);
      setFront('wallet');
    });
  }, [till]);

  async function changeStall(index: number): Promise<void> {
    await storedLogin.remove();
    setTill(tills[index] ?? till);
  }

  const step = (number: number, text: string): VNode => (
    <span class="demo-step">
      <b>{number}</b> {text}
    </span>
  );
  return (
    <main class={`demo-stage demo-front-${front}`}>
      <div class="demo-switch">
        {(['till', 'wallet'] as const).map((kind) => (
          <button key={kind} aria-pressed={front === kind} onClick={() => setFront(kind)}>
            {t[kind]}
          </button>
        ))}
      </div>
      <Device kind="till" title={t.till} src={`/till#login=${till.code}`} frame={tillFrame}>
        <h2>{t.till}</h2>
        {step(1, t.choose)}
        {step(2, t.charge)}
        <span class="demo-aside muted">{t.pin(till.pin)}</span>
        {tills.length > 1 && (
          <select
            aria-label={t.stall}
            onChange={({ currentTarget }) => void changeStall(currentTarget.selectedIndex)}
          >
            {tills.map(({ stall }) => (
              <option key={stall}>{stall}</option>
            ))}
          </select>
        )}
      </Device>
      <Device kind="wallet" title={t.wallet} src="/" frame={walletFrame}>
        <h2>{t.wallet}</h2>
        {step(3, t.pay)}
        <span class="demo-aside muted">{t.scans}</span>
      </Device>
      <CommitteePanel sales={sales} />
    </main>
  );
}
