// @ts-check
// Answers the shop's challenge with a passkey, and sends the answer in the page's form.

/** @param {HTMLFormElement} form */
async function answer(form) {
  const { options, state } = await (await fetch(form.dataset.challenge ?? '')).json();
  const credential = options.user
    ? await navigator.credentials.create({ publicKey: PublicKeyCredential.parseCreationOptionsFromJSON(options) })
    : await navigator.credentials.get({ publicKey: PublicKeyCredential.parseRequestOptionsFromJSON(options) });
  form.state.value = state;
  form.answer.value = JSON.stringify(credential);
  form.submit();
}

const form = document.querySelector('[data-challenge]');
const failed = document.getElementById('passkey-failed');
if (form instanceof HTMLFormElement && failed && 'parseRequestOptionsFromJSON' in (window.PublicKeyCredential ?? {})) {
  document.getElementById('no-passkey')?.remove();
  form.hidden = false;
  form.addEventListener('submit', event => {
    event.preventDefault();
    failed.hidden = true;
    document.querySelector('.note[role=status]')?.remove(); // the outcome of the last form
    answer(form).catch(() => { failed.hidden = false; });
  });
}
