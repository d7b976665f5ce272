// Seats that are chosen on the map stand in the form, where they can be typed, too.

const fields = [...document.querySelectorAll('[name^="seat:"]')];
let next = null; // the ticket that the user looks at is the first to get a new seat

const share = seats => {
  for (const field of fields) if (!seats.includes(field.value)) field.value = '';
  const left = seats.filter(seat => !fields.some(field => field.value === seat));
  const empty = [next, ...fields.filter(field => field !== next)].filter(field => field?.value === '');
  empty.forEach((field, i) => { field.value = left[i] ?? ''; });
};

for (const field of fields) field.addEventListener('focus', () => { next = field; });

document.querySelector('parterre-seatmap').addEventListener('select', ({ detail: { seats = [] } }) => {
  share(seats.map(seat => seat.seat ?? seat));
});
