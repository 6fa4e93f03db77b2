// With a name, it exits with 0 if the name has an address. With a URL, it fetches that twice, posts a chunked
// body, and prints what it got and whether each request reused its connection.
package main

import (
	"crypto/sha256"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"net/http/httptrace"
	"os"
	"strings"
)

func must(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func main() {
	if !strings.HasPrefix(os.Args[1], "http") {
		_, err := net.LookupHost(os.Args[1])
		must(err)
		return
	}
	client := http.Client{Transport: &http.Transport{}}
	trace := httptrace.ClientTrace{GotConn: func(got httptrace.GotConnInfo) { fmt.Println(got.Reused) }}
	for _, method := range []string{"GET", "GET", "POST"} {
		request, err := http.NewRequest(method, os.Args[1], nil)
		must(err)
		if method == "POST" {
			request.Body = io.NopCloser(strings.NewReader(strings.Repeat("body", 1<<16)))
		}
		reply, err := client.Do(request.WithContext(httptrace.WithClientTrace(request.Context(), &trace)))
		must(err)
		body, err := io.ReadAll(reply.Body)
		must(err)
		fmt.Printf("%d %x\n", reply.StatusCode, sha256.Sum256(body))
	}
}
