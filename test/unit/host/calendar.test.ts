import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  findDueTime,
  parseCronSchedule,
  parseTimer,
  type Schedule,
} from '../../../source/host/jobs/calendar.js';

/** A Friday. */
const savedAtMs = Date.parse('2027-01-08T17:03:10Z');

function findThird(schedule: Schedule): string | undefined {
  const dueMs = findDueTime(schedule, savedAtMs, 3);
  return dueMs === undefined ? undefined : new Date(dueMs).toISOString().slice(5, 16);
}

test('a calendar of systemd is due when `systemd-analyze calendar --iterations=3` says', () => {
  for (const [calendar, expected] of [
    ['hourly', '01-08T20:00'],
    ['weekly', '01-25T00:00'],
    ['monthly', '04-01T00:00'],
    ['*:0/15', '01-08T17:45'],
    ['00/6:00', '01-09T06:00'],
    ['Mon..Fri 09..17:00', '01-11T11:00'],
    ['Mon-Fri *-*-* 08..18:30:00', '01-11T08:30'],
    ['Sat,Sun 02:00', '01-16T02:00'],
    ['*-*-1/2 02:00', '01-13T02:00'],
    ['Mon *-*~07/1', '03-29T00:00'],
    ['Mon..Fri 9:00 America/New_York', '01-13T14:00'],
    ['daily Asia/Kolkata', '01-10T18:30'],
    ['daily Nowhere/Land', undefined],
    ['*-02-30', undefined],
    ['soon', undefined],
  ]) {
    assert.equal(findThird(parseTimer(`OnCalendar=${calendar}`, 'UTC')), expected, calendar);
  }
});

test('the triggers of a timer add up, and its random delay counts', () => {
  for (const [timer = '', expected] of [
    ['OnCalendar=08:00\nOnCalendar=20:00\nOnCalendar=*-*-* 20:00:00', '01-09T20:00'],
    ['OnCalendar=hourly\nOnCalendar=\nOnCalendar=daily', '01-11T00:00'],
    ['OnCalendar=hourly\nRandomizedDelaySec=45min', '01-08T20:45'],
    ['OnBootSec=5min\nOnUnitActiveSec=2h', '01-08T23:03'],
    ['OnBootSec=5min', undefined],
  ]) {
    assert.equal(findThird(parseTimer(timer, 'UTC')), expected, timer);
  }
});

test('a line of cron is due as crontab(5) says, in the zone of the host', () => {
  for (const [line = '', expected, zone = 'UTC'] of [
    ['7 * * * *', '01-08T19:07'],
    ['*/20 * * * *', '01-08T18:00'],
    ['0 9-17 * * 1-5', '01-11T11:00'],
    ['0 9-17 * * MON-FRI', '01-11T10:00', 'Europe/Berlin'],
    ['0 9-17 * * 1-5', '01-08T20:00', 'America/Los_Angeles'],
    ['0 2 * * sun-tue', '01-12T02:00'],
    ['0 2 * * 7', '01-24T02:00'],
    ['0 0 9 * 0', '01-17T00:00'],
    ['0 0 1 feb *', '02-01T00:00'],
    ['@weekly', '01-24T00:00'],
    ['@reboot', undefined],
    ['H * * * *', undefined],
  ]) {
    assert.equal(findThird(parseCronSchedule(line, zone)), expected, `${line} ${zone}`);
  }
});
