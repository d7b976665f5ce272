// Package remittance has what an invoice needs to be paid by bank transfer: accounts, addresses, VAT numbers,
// references (ISO 11649), and the texts of the Swiss QR-bill and of the EPC code. It keeps no state.
package remittance
