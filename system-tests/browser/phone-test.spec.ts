import { FakeCamera } from './fake-camera.js';
import { expect, expectAccessible, test } from './site.js';
import { button, expectScreen } from './wallet-page.js';

test('the test page examines a phone', { tag: '@https' }, async ({ page, context }) => {
  const part = (name: string) => page.getByRole('region', { name });
  const camera = await FakeCamera.attach(page);
  await page.goto('/check');
  await expect(part('Browser')).toContainText('new enough');
  await expect(part('Storage')).toContainText('Now close the browser');
  await expect(part('Opening without Wi-Fi')).toContainText('are saved on this phone');
  await expectAccessible(page);

  await page.reload();
  await expect(part('Storage')).toContainText('remembers your last test');
  await button(page, 'Test the camera').click();
  await camera.show('any text');
  await expect(part('Camera')).toContainText('has read a code');

  await expect(part('Connection')).toContainText('You are connected');
  await context.setOffline(true);
  await expect(part('Connection')).toContainText('The connection is gone');
  await expect(part('Connection')).toContainText('Don’t ask again for this network');
  await context.setOffline(false);
  await expect(part('Connection')).toContainText('come back by itself');
});

test('the test page names what a browser lacks', { tag: '@https' }, async ({ page }) => {
  await page.addInitScript(() => {
    Reflect.deleteProperty(Navigator.prototype, 'serviceWorker');
    IDBFactory.prototype.open = () => {
      throw new DOMException('blocked', 'SecurityError');
    };
  });
  await page.goto('/check');
  await expect(page.getByRole('alert')).toContainText('cannot save a wallet');
  await expect(page.getByText('The pages are not saved')).toBeVisible();
});

test('the console compares its clock with the phone', async ({ page, site }) => {
  await page.clock.setSystemTime(Date.now() + 3_600_000);
  // The node is not installed, so the page must be told here that it has set its clock.
  const requests: { siteMillis: number; deviceMillis: number }[] = [];
  await page.route('**/api/console/set-clock', (route) => {
    requests.push(route.request().postDataJSON() as (typeof requests)[number]);
    return route.fulfill({ json: { unreached: ['west'], untilBoot: true } });
  });
  await page.goto(`/console#login=${site.login()}`);
  await page.getByRole('navigation').getByText('Health', { exact: true }).click();
  await button(page, 'Compare the clocks').click();
  await expectScreen(page, 'Clock');
  await expect(page.getByText('forward by 60 minutes')).toBeVisible();
  await expectAccessible(page);
  await expect(button(page, 'Use this device’s time')).toBeDisabled();
  await page.getByLabel('I have checked').check();
  await button(page, 'Use this device’s time').click();
  await expect(page.getByText('keep their old time, which changes no sale: west')).toBeVisible();
  await expect(page.getByText('will forget this time when it restarts')).toBeVisible();
  const minutes = requests.map((each) => (each.deviceMillis - each.siteMillis) / 60_000);
  expect(minutes.map(Math.round)).toEqual([60]);
});
