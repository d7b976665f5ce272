// A help desk puts the buyer's address behind the #, where no server logs it.

const { hash, pathname } = location;
if (hash) {
  const form = document.getElementById('search');
  history.replaceState(null, '', pathname);
  form.elements.text.value = decodeURIComponent(hash.slice(1));
  form.submit();
}
