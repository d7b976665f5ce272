package httpapi

import (
	_ "embed"
	"net/http"
	"regexp"
	"sync"
)

// openAPI is the OpenAPI document that describes this API. It is written by hand, and the tests check every route,
// request and answer against it.
//
//go:embed openapi.json
var openAPI []byte

// formerNames returns the OpenAPI document with the names that operations had in the first releases, for programs that
// generate their clients anew and want to keep their calls.
var formerNames = sync.OnceValue(func() []byte {
	// Where an operation has a former name, this drops the present name, and makes the former one its operationId.
	renamed := regexp.MustCompile(`"operationId": "\w+",\s*"x-former-operation-id"`)
	return renamed.ReplaceAllLiteral(openAPI, []byte(`"operationId"`))
})

// getOpenAPI handles GET /openapi.json.
func getOpenAPI(r *request) {
	document := openAPI
	if r.Query("names") == "former" {
		document = formerNames()
	}
	send(r.Context, http.StatusOK, jsonMedia, document)
}
