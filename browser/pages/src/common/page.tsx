import { equalBytes } from '@meshpay/client';
import { render, type ComponentChildren, type VNode } from 'preact';
import { useEffect, useErrorBoundary, useLayoutEffect, useRef, useState } from 'preact/hooks';
import { version } from '../../../client/package.json';
import { chainNews } from './account.js';
import { startBackGesture } from './back.js';
import { startConnections, useConnectionState, useResume } from './connection.js';
import { startLanguage, useTranslation, type LanguageFile } from './i18n.js';
import { startLinkIntake } from './links.js';
import { Observable, useObservable } from './observable.js';
import {
  cachedSite,
  refreshSite,
  SiteContext,
  type Site,
  type SiteResult,
  withCommittee,
} from './site.js';
import { stallRequests } from './stall-name.js';
import { startTapGuard } from './tap-guard.js';
import { useText } from './text.js';
import { Button } from './ui/Button.js';
import { Notice, Outcome, Spinner } from './ui/feedback.js';
import { LanguagePicker } from './ui/LanguagePicker.js';
import { Screen } from './ui/Screen.js';
import { keepNumbersUntranslated } from './untranslated-numbers.js';

const unhandledFailure = new Observable(false);

interface PageOptions {
  relay?: boolean;
  /** The languages that the page speaks besides English and German. */
  languages?: readonly LanguageFile[];
}

/** Starts a page. `app` renders once the site's settings are known. */
export function startPage(app: VNode, { relay = true, languages = [] }: PageOptions = {}): void {
  keepNumbersUntranslated();
  startLinkIntake();
  startBackGesture();
  startTapGuard();
  startConnections(relay);
  addEventListener('unhandledrejection', () => unhandledFailure.set(true));
  const root = document.getElementById('app');
  if (!root) throw new Error('the page has no element with the id "app"');
  void startLanguage(languages).then(() => {
    root.replaceChildren();
    render(<Page relay={relay}>{app}</Page>, root);
  });
  // Insecure origins have no service worker. Without one, the page only needs a connection to open.
  addEventListener('load', () => {
    navigator.serviceWorker?.register('/sw.js').catch(console.warn);
  });
}

function Page({ relay, children }: { relay: boolean; children: ComponentChildren }): VNode {
  const t = useText();
  const [crash] = useErrorBoundary(console.error) as [unknown, unknown];
  const [result, setResult] = useState<SiteResult | undefined>(() => {
    const site = cachedSite();
    return site && { kind: 'ready', site };
  });
  const site = useRef<Site>(undefined);
  if (result?.kind === 'ready') site.current = result.site;

  const refreshing = useRef<Promise<void>>(undefined);
  const refresh = (): Promise<void> =>
    (refreshing.current ??= refreshSite(site.current).then((next) => {
      refreshing.current = undefined;
      // Losing the connection must not dismiss the warning about a different committee.
      setResult((old) => (old?.kind === 'committeeChanged' || old?.kind === 'forked' ? old : next));
    }));
  useResume(refresh);
  useLayoutEffect(() => stallRequests.subscribe(() => void refresh()), []);

  // An account learns of a committee change from its requests, usually before site.json is read again.
  const news = useObservable(chainNews);
  useEffect(() => {
    if (news === 'forked') return setResult({ kind: 'forked' });
    if (news === undefined || result?.kind !== 'ready') return;
    const { genesis, epoch } = result.site.committee;
    if (news.epoch <= epoch || !equalBytes(news.genesis.id, genesis.id)) return;
    site.current = withCommittee(result.site, news);
    setResult({ kind: 'ready', site: site.current });
    void refresh();
  }, [news, result]);

  function content(): ComponentChildren {
    if (crash) {
      return (
        <Screen title={t.failedTitle} actions={<ReloadButton />}>
          <Notice kind="error">{t.failed}</Notice>
        </Screen>
      );
    }
    switch (result?.kind) {
      case undefined:
        return (
          <Screen title="MeshPay">
            <Spinner />
          </Screen>
        );
      case 'unreachable':
        return (
          <Screen
            title={t.siteUnreachableTitle}
            actions={<Button onClick={refresh}>{t.retry}</Button>}
          >
            <Outcome kind="unknown">{t.siteUnreachable}</Outcome>
          </Screen>
        );
      case 'forked':
        return (
          <Screen title={t.forkedTitle} actions={<ReloadButton />}>
            <Notice kind="error">{t.forked}</Notice>
            <p>{t.forkedHelp}</p>
          </Screen>
        );
      case 'committeeChanged': {
        const accept = (): void => {
          result.accept();
          setResult({ kind: 'ready', site: result.site });
        };
        return (
          <Screen
            title={t.committeeChangedTitle}
            actions={<Button onClick={accept}>{t.committeeAccept}</Button>}
          >
            <Notice kind="warning">
              {t.committeeChanged(result.previous.name, result.site.name)}
            </Notice>
            <p>{t.committeeChangedHelp}</p>
          </Screen>
        );
      }
      case 'ready':
        return <SiteContext.Provider value={result.site}>{children}</SiteContext.Provider>;
    }
  }

  return (
    <>
      <Header site={site.current} relay={relay} />
      {content()}
    </>
  );
}

function Header({ site, relay }: { site?: Site; relay: boolean }): VNode {
  const t = useText();
  const { tag, direction, machineTranslated } = useTranslation();
  const connection = useConnectionState();
  const failed = useObservable(unhandledFailure);
  useLayoutEffect(() => {
    Object.assign(document.documentElement, { lang: tag, dir: direction });
  }, [tag, direction]);

  return (
    <header>
      {/* The origin counts too: a node cannot hide plain HTTP by denying it in site.json. */}
      {(site?.demo || !isSecureContext) && <p class="banner">{t.demo}</p>}
      <div class="top-bar">
        <span class="top-bar-name">
          <bdi>{site?.name}</bdi>
          <small translate={false}>MeshPay {version}</small>
        </span>
        {relay && (
          <span class={`connection connection-${connection}`} role="status">
            {t[connection]}
          </span>
        )}
        <LanguagePicker />
      </div>
      {machineTranslated && <p class="translation-note">{t.machineTranslated}</p>}
      <div aria-live="polite">
        {site && connection === 'offline' && <p class="banner">{t.offlineHelp}</p>}
      </div>
      {failed && (
        <div class="page-failure">
          <Notice kind="error">
            {t.failed}
            <ReloadButton />
          </Notice>
        </div>
      )}
    </header>
  );
}

function ReloadButton(): VNode {
  const t = useText();
  return <Button onClick={() => location.reload()}>{t.reload}</Button>;
}
