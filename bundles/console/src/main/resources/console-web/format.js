// Numbers and times for people. A value that is not known is a dash.
const UNKNOWN = '–';
const UNITS = ['B', 'KiB', 'MiB', 'GiB', 'TiB'];
const COUNT = new Intl.NumberFormat('en-US');

const known = write => value => value === null || value === undefined ? UNKNOWN : write(value);

export const count = known(number => COUNT.format(number));

export const keys = number => `${count(number)} ${number === 1 ? 'key' : 'keys'}`;

export const bytes = known(number => {
  const unit = Math.min(UNITS.length - 1, Math.floor(Math.log2(Math.max(1, number)) / 10));
  return `${(number / 1024 ** unit).toFixed(unit === 0 ? 0 : 1)} ${UNITS[unit]}`;
});

export const millis = known(number => `${number.toFixed(number < 10 ? 2 : number < 100 ? 1 : 0)} ms`);

export const seconds = known(number => number < 120 ? `${number} s` : number < 7200 ? `${Math.floor(number / 60)} min ${number % 60} s`
  : `${Math.floor(number / 3600)} h ${Math.floor(number / 60) % 60} min`);

/** In the browser's time zone; with the date unless it is today. */
export const time = known(value => {
  const date = new Date(value);
  return date.toDateString() === new Date().toDateString() ? date.toLocaleTimeString('en-GB') : date.toLocaleString('sv-SE');
});

export const text = known(value => value === '' ? UNKNOWN : value);
