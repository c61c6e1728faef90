// localStorage holds only what the page can do without: browsers that block cookies throw a
// SecurityError on any access (MDN, "Window: localStorage property").

export function readPreference(name: string): string | undefined {
  try {
    return localStorage.getItem(`meshpay.${name}`) ?? undefined;
  } catch {
    return undefined;
  }
}

export function writePreference(name: string, value: string): void {
  try {
    localStorage.setItem(`meshpay.${name}`, value);
  } catch {
    // The value then lasts until the page closes.
  }
}
