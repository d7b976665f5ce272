package wallet

import (
	"archive/zip"
	"bytes"
	"crypto"
	"crypto/rand"
	"crypto/rsa"
	"crypto/sha1"
	"crypto/sha256"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/base64"
	"encoding/hex"
	"encoding/json"
	"encoding/pem"
	"io"
	"math/big"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/smallstep/pkcs7"
)

var begins = time.Date(2027, 1, 22, 19, 0, 0, 0, time.UTC)

func newPass() *Pass {
	return &Pass{
		Venue: "New Playhouse", Address: "Playhouse Quay 4, Lindenport", Holder: "Anna Muster",
		Order: "MTK2-UEL5", OrderLabel: "Order number",
		Shop: "City Theatre", Language: "de", Event: "mozart:cosi", Title: "Così fan tutte", StartsAt: &begins,
		Date: "Fr, 22. Januar 2027, 19:00", Place: "Platz A-1-5", Ticket: "01MADPD9J5E4M971KBRSFWS2HG-1093",
		Code: "01MADPD9J5E4M971KBRSFWS2HG-1093/K3WQ7A/X", Colour: "#7a1020",
	}
}

func newKey(t *testing.T) *rsa.PrivateKey {
	t.Helper()
	key, err := rsa.GenerateKey(rand.Reader, 2048)
	if err != nil {
		t.Fatal(err)
	}
	return key
}

func encode(t *testing.T, key *rsa.PrivateKey) []byte {
	t.Helper()
	der, err := x509.MarshalPKCS8PrivateKey(key)
	if err != nil {
		t.Fatal(err)
	}
	return pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: der})
}

func writeFile(t *testing.T, content []byte) string {
	t.Helper()
	file := filepath.Join(t.TempDir(), "file")
	if err := os.WriteFile(file, content, 0o600); err != nil {
		t.Fatal(err)
	}
	return file
}

// newAuthority stands in for Apple. It writes a file as ReadApple takes it, and one with its own certificate.
func newAuthority(t *testing.T) (file, authority string) {
	t.Helper()
	root, own := newKey(t), newKey(t)
	parent := &x509.Certificate{
		SerialNumber: big.NewInt(1), Subject: pkix.Name{CommonName: "Authority"}, IsCA: true, BasicConstraintsValid: true,
		NotBefore: time.Now().Add(-time.Hour), NotAfter: time.Now().Add(time.Hour), KeyUsage: x509.KeyUsageCertSign,
	}
	child := &x509.Certificate{
		SerialNumber: big.NewInt(2), NotBefore: parent.NotBefore, NotAfter: parent.NotAfter,
		Subject: pkix.Name{
			CommonName: "Pass Type ID: pass.example.ticket", OrganizationalUnit: []string{"TEAM123456"},
			ExtraNames: []pkix.AttributeTypeAndValue{{Type: userID, Value: "pass.example.ticket"}},
		},
	}
	var certificates [2][]byte
	for i, c := range []struct {
		of  *x509.Certificate
		key *rsa.PrivateKey
	}{{child, own}, {parent, root}} {
		der, err := x509.CreateCertificate(rand.Reader, c.of, parent, &c.key.PublicKey, root)
		if err != nil {
			t.Fatal(err)
		}
		certificates[i] = pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der})
	}
	own1 := bytes.Join([][]byte{certificates[0], certificates[1], encode(t, own)}, nil)
	return writeFile(t, own1), writeFile(t, certificates[1])
}

func TestApplesPass(t *testing.T) {
	file, authority := newAuthority(t)
	apple, err := ReadApple(file)
	if err != nil {
		t.Fatal(err)
	}
	pass, err := apple.Make(newPass())
	if err != nil {
		t.Fatal(err)
	}
	files := unpack(t, pass)
	var content applePass
	if err := json.Unmarshal(files["pass.json"], &content); err != nil {
		t.Fatal(err)
	}
	if content.Team != "TEAM123456" || content.PassType != "pass.example.ticket" || content.Ground != "rgb(122, 16, 32)" ||
		content.Codes[0].Message != newPass().Code || !content.RelevantDate.Equal(begins) {
		t.Errorf("%s", files["pass.json"])
	}
	want := `"relevantDates":[{"date":"` + begins.Format(time.RFC3339)
	if !bytes.Contains(files["pass.json"], []byte(want)) {
		t.Errorf("no %s in %s", want, files["pass.json"])
	}
	hashes := map[string]string{}
	if err := json.Unmarshal(files["manifest.json"], &hashes); err != nil || len(hashes) != len(files)-2 {
		t.Error(hashes, err)
	}
	for name, hash := range hashes {
		if sum := sha1.Sum(files[name]); hex.EncodeToString(sum[:]) != hash {
			t.Errorf("%s has another hash", name)
		}
	}
	checkSignature(t, files, authority)

	whole, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	parts := bytes.SplitAfter(whole, []byte("-----END CERTIFICATE-----\n"))
	for name, wrong := range map[string]string{
		"no key": authority, "no intermediate certificate": writeFile(t, append(parts[0], parts[2]...)),
	} {
		if _, err := ReadApple(wrong); err == nil {
			t.Errorf("%s: it is taken", name)
		}
	}
}

func unpack(t *testing.T, pass []byte) map[string][]byte {
	t.Helper()
	pack, err := zip.NewReader(bytes.NewReader(pass), int64(len(pass)))
	if err != nil {
		t.Fatal(err)
	}
	files := map[string][]byte{}
	for _, file := range pack.File {
		in, err := file.Open()
		if err != nil {
			t.Fatal(err)
		}
		if files[file.Name], err = io.ReadAll(in); err != nil {
			t.Fatal(err)
		}
	}
	return files
}

// checkSignature verifies the signature with the library that made it.
func checkSignature(t *testing.T, files map[string][]byte, authority string) {
	t.Helper()
	signed, err := pkcs7.Parse(files["signature"])
	if err != nil {
		t.Fatal(err)
	}
	if len(signed.Content) > 0 {
		t.Error("the signature contains what it is for")
	}
	roots, root := x509.NewCertPool(), []byte(nil)
	if root, err = os.ReadFile(authority); err != nil || !roots.AppendCertsFromPEM(root) {
		t.Fatal(err)
	}
	signed.Content = files["manifest.json"]
	if err := signed.VerifyWithChain(roots); err != nil {
		t.Error(err)
	}
}

func TestGooglesLink(t *testing.T) {
	key := newKey(t)
	account, err := json.Marshal(map[string]string{
		"client_email": "shop@x.iam.test", "private_key": string(encode(t, key)),
	})
	if err != nil {
		t.Fatal(err)
	}
	file := writeFile(t, account)
	if _, err := ReadGoogle(file, ""); err == nil {
		t.Error("there is no issuer")
	}
	google, err := ReadGoogle(file, "3388")
	if err != nil {
		t.Fatal(err)
	}
	link, err := google.Link(newPass(), begins)
	const maxLength = 1800 // for links, as Google says
	if err != nil || len(link) > maxLength {
		t.Fatal(len(link), err)
	}
	far := newPass()
	far.Address = strings.Repeat("far, ", 60)
	if link, err := google.Link(far, begins); err != nil || len(link) > maxLength {
		t.Error(len(link), err)
	}
	parts := strings.Split(strings.TrimPrefix(link, saveURL), ".")
	sum := sha256.Sum256([]byte(parts[0] + "." + parts[1]))
	signature, err := base64.RawURLEncoding.DecodeString(parts[2])
	if err != nil || rsa.VerifyPKCS1v15(&key.PublicKey, crypto.SHA256, sum[:], signature) != nil {
		t.Error("the signature is wrong", err)
	}
	body, err := base64.RawURLEncoding.DecodeString(parts[1])
	if err != nil {
		t.Fatal(err)
	}
	for _, text := range []string{
		`-mozart_cosi"`, `"iss":"shop@x.iam.test"`, `"start":"2027-01-22T19:00:00Z"`, newPass().Code,
		`"value":"Playhouse Quay 4, Lindenport"`, `"ticketHolderName":"Anna Muster"`, `"confirmationCode":"MTK2-UEL5"`,
	} {
		if !strings.Contains(string(body), text) {
			t.Errorf("%s is not in %s", text, body)
		}
	}
}

func TestGoogleGetsAnotherIDForAnotherContent(t *testing.T) {
	google := &Google{"3388", "shop@x.iam.test", newKey(t)}
	ids := func(change func(*Pass)) (class, ticket string) {
		pass := newPass()
		change(pass)
		link, err := google.Link(pass, time.Now())
		if err != nil {
			t.Fatal(err)
		}
		body, _ := base64.RawURLEncoding.DecodeString(strings.Split(strings.TrimPrefix(link, saveURL), ".")[1])
		var token struct {
			Payload struct {
				EventTicketObjects []struct{ ID, ClassID string }
			}
		}
		if err := json.Unmarshal(body, &token); err != nil {
			t.Fatal(err)
		}
		return token.Payload.EventTicketObjects[0].ClassID, token.Payload.EventTicketObjects[0].ID
	}
	class, ticket := ids(func(*Pass) {})
	for name, c := range map[string]struct {
		change              func(*Pass)
		newClass, newTicket bool
	}{
		"nothing":  {func(*Pass) {}, false, false},
		"seat":     {func(p *Pass) { p.Place = "Box 1" }, false, true},
		"date":     {func(p *Pass) { p.StartsAt = new(begins.AddDate(0, 0, 7)) }, true, true},
		"language": {func(p *Pass) { p.Language = "fr" }, true, true},
	} {
		if other, its := ids(c.change); (other != class) != c.newClass || (its != ticket) != c.newTicket {
			t.Errorf("after a change of %s: %s and %s, before %s and %s", name, other, its, class, ticket)
		}
	}
}

func TestApplesCertificateOfAnotherGenerationIsRefusedAtOnce(t *testing.T) {
	file, right := newAuthority(t)
	_, wrong := newAuthority(t)
	read := func(file string) []byte {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		return text
	}
	_, err := ReadApple(writeFile(t, bytes.Replace(read(file), read(right), read(wrong), 1)))
	if err == nil || !strings.Contains(err.Error(), "WWDR certificate of") {
		t.Error(err)
	}
}

func TestApplesPassNamesItsOrder(t *testing.T) {
	if got := newPass().appleFields()["backFields"][0]; got != (appleField{"order", "Order number", "MTK2-UEL5"}) {
		t.Errorf("its back begins with %+v", got)
	}
}
