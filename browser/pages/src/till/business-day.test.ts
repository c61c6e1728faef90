import { expect, it } from 'vitest';
import { businessDays } from './business-day.js';

it.each([
  ['Europe/Berlin', '06:00', '2027-07-17T04:00Z', '2027-07-16', '2027-07-17'],
  ['Pacific/Kiritimati', '00:00', '2027-07-16T10:00Z', '2027-07-16', '2027-07-17'],
  ['Pacific/Honolulu', '23:00', '2027-07-18T09:00Z', '2027-07-16', '2027-07-17'],
  // The clocks change on these days.
  ['Europe/Berlin', '06:00', '2027-03-28T04:00Z', '2027-03-27', '2027-03-28'],
  ['Europe/Berlin', '02:30', '2027-03-28T01:30Z', '2027-03-27', '2027-03-28'],
  ['Europe/Berlin', '02:30', '2027-10-31T00:30Z', '2027-10-30', '2027-10-31'],
])('a day in %s from %s starts at %s', (timeZone, dayStart, start, before, after) => {
  const millis = Date.parse(start);
  expect([millis - 1, millis].map(businessDays({ timeZone, dayStart }))).toEqual([before, after]);
});

it('an unknown time zone is taken for that of the device', () => {
  const dayOf = businessDays({ timeZone: 'Nowhere/Else', dayStart: '06:00' });
  expect(dayOf(new Date(2027, 6, 17, 5, 59).getTime())).toBe('2027-07-16');
});
