// Remembers which operation this tab has started. sessionStorage survives a reload, but belongs to
// one tab (MDN, "Window: sessionStorage property"). Without it, every stored operation counts as earlier.

const STORAGE_KEY = 'meshpay.deskOperation';

export function setTabOperation(key: string | undefined): void {
  try {
    sessionStorage.setItem(STORAGE_KEY, key ?? '');
  } catch {
    // See above.
  }
}

export function isTabOperation(key: string): boolean {
  try {
    return sessionStorage.getItem(STORAGE_KEY) === key;
  } catch {
    return false;
  }
}
