// @ts-check
// A field for a time zone proposes the zones that the browser knows.

document.getElementById('zones')?.append(...Intl.supportedValuesOf('timeZone').map(zone => new Option(zone)));
