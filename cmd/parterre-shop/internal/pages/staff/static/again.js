// @ts-check
// A form that waits for something is sent again by itself. Its data-again may name the milliseconds to wait.

const pause = 5_000;
const form = document.querySelector('form[data-again]');
if (form instanceof HTMLFormElement) {
  const timer = setTimeout(() => form.submit(), Number(form.dataset.again) || pause);
  form.addEventListener('submit', () => clearTimeout(timer));
}
