import { expect, type Page } from '@playwright/test';

/** Reveals the recovery card on the screen, and reads its words. */
export async function recoveryWords(page: Page): Promise<string[]> {
  await page.getByRole('button', { name: 'Show recovery card' }).click();
  const words = page.getByRole('list', { name: 'Recovery words' }).getByRole('listitem');
  await expect(words).toHaveCount(24);
  return words.allTextContents();
}

/** Answers the check of two words. */
export async function enterAskedWords(page: Page, words: readonly string[]): Promise<void> {
  const labels = page.getByText(/^Word \d+$/);
  await expect(labels).toHaveCount(2);
  for (const label of await labels.allTextContents()) {
    const word = words[Number(label.split(' ')[1]) - 1] ?? '';
    await page.getByLabel(label, { exact: true }).fill(word);
  }
}

/** Goes from the recovery card through the check of two words. */
export async function confirmBackup(page: Page, words: readonly string[]): Promise<void> {
  await page.getByRole('button', { name: 'I have saved it' }).click();
  await enterAskedWords(page, words);
  await page.getByRole('button', { name: 'Finish' }).click();
  await expect(page.getByRole('heading', { name: 'Check your backup' })).toBeHidden();
}

/** Creates and backs up a wallet from the welcome screen. */
export async function createWallet(page: Page): Promise<string[]> {
  await page.getByRole('button', { name: 'Create wallet' }).click();
  await expect(page.getByRole('img', { name: 'Your wallet’s code' })).toBeVisible();
  await page.getByRole('button', { name: 'Backup', exact: true }).click();
  const words = await recoveryWords(page);
  await confirmBackup(page, words);
  return words;
}

/** Restores a wallet from the welcome screen. */
export async function restoreFromWords(page: Page, words: readonly string[]): Promise<void> {
  await page.getByRole('button', { name: 'Restore from backup' }).click();
  await page.getByLabel('Recovery words').fill(words.join(' '));
  await page.getByRole('button', { name: 'Continue' }).click();
  await page.getByRole('button', { name: 'Restore wallet' }).click();
  await expect(page.getByRole('heading', { name: 'Restore this wallet?' })).toBeHidden();
}
