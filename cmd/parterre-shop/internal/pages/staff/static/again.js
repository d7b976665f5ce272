// @ts-check
// A form that waits for something is sent again by itself.

const pause = 5_000;
const form = document.querySelector('form[data-again]');
if (form instanceof HTMLFormElement) {
  const timer = setTimeout(() => form.submit(), pause);
  form.addEventListener('submit', () => clearTimeout(timer));
}
