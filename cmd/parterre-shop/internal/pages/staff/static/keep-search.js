// @ts-check
// Takes a help desk's search, which stands behind the #, through each step of signing in. It leaves out the
// identity provider, which must not learn a buyer's address.

for (const form of document.forms) form.action = form.action.split('#')[0] + location.hash;
for (const link of document.links) {
  if (link.pathname === '/staff/sign-in') link.hash ||= location.hash;
}
