// @ts-check
// Copies the link of an invitation. Without a clipboard, the link is selected.

const button = document.getElementById('copy');
const field = document.getElementById('copied');
if (button && field instanceof HTMLInputElement) {
  button.hidden = false;
  button.addEventListener('click', () => {
    field.select();
    navigator.clipboard?.writeText(field.value)
      .then(() => { button.textContent = button.dataset.sayCopied ?? ''; }, () => field.focus());
  });
}
