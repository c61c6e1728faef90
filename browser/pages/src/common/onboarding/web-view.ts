/** Apps whose built-in browsers otherwise send Safari's or Chrome's user agent. */
const APP_TOKENS = /\b(?:FBAN|FBAV|Instagram|Line\/|MicroMessenger|Snapchat|musical_ly|GSA\/)/;

/**
 * Whether the page seems to run inside another app, which has its own storage and may clear it.
 * Android's WebView adds "wv" (Android Developers Blog, "User-Agent Reduction on Android WebView").
 * On iOS, a web view lacks the "Safari" token, and so does a page on the home screen.
 */
export function isWebView(userAgent: string, isOnHomeScreen: boolean): boolean {
  if (userAgent.includes('; wv)') || APP_TOKENS.test(userAgent)) return true;
  return /iPhone|iPad|iPod/.test(userAgent) && !userAgent.includes('Safari/') && !isOnHomeScreen;
}

export function isInAppBrowser(): boolean {
  return isWebView(navigator.userAgent, 'standalone' in navigator && navigator.standalone === true);
}
