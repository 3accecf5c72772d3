package main

import (
	"bytes"
	"fmt"
	"net/url"
	"strconv"
	"strings"
)

// Names and values that all works share: what one fills another one reads.
const (
	group    = "bench"
	services = 1000
	mark     = "0123456789abcdef" // replaced by a number that changes
)

func value(size int) string { return mark + strings.Repeat("v", size-len(mark)) }

// numbered is value with the mark replaced: what a request with this number writes.
func numbered(size int, number uint64) string {
	return strconv.FormatUint(number|1<<60, 16) + value(size)[len(mark):]
}

func dataID(key int) string { return "key-" + strconv.Itoa(key) }

// groupOf spreads configs over groups; the first one has the name that other works use.
func groupOf(key, groups int) string {
	if key%groups == 0 {
		return group
	}
	return group + "-" + strconv.Itoa(key%groups)
}

// instanceOf spreads instances over the services, each with an address of its own.
func instanceOf(key int) (service, ip string) {
	return serviceName(key % services),
		fmt.Sprintf("10.%d.%d.%d", 1+key>>16, key>>8&255, key&255)
}

// httpWork is what a worker sends and what a good answer begins with.
type httpWork struct {
	requests [][]byte
	markAt   []int // where to put the changing number; -1 = nowhere
	want     []byte
}

// request is that of a key, with the number in the place of the mark.
func (w *httpWork) request(key int, number uint64, buffer *[]byte) []byte {
	at := w.markAt[key]
	if at < 0 {
		return w.requests[key]
	}
	*buffer = append((*buffer)[:0], w.requests[key]...)
	copy((*buffer)[at:], strconv.AppendUint(nil, number|1<<60, 16))
	return *buffer
}

func prepare(keys int, want string, make1 func(key int) []byte) *httpWork {
	work := &httpWork{want: []byte(want)}
	for key := range keys {
		request := make1(key)
		work.requests = append(work.requests, request)
		work.markAt = append(work.markAt, bytes.Index(request, []byte(mark)))
	}
	return work
}

func publishRequest(o options, key int) []byte {
	return httpRequest("POST", "/nacos/v1/cs/configs", "",
		fmt.Sprintf("dataId=%s&group=%s&content=%s", dataID(key), groupOf(key, o.groups), value(o.value)))
}

func registerRequest(key int) []byte {
	service, ip := instanceOf(key)
	return httpRequest("POST", "/nacos/v1/ns/instance", "",
		fmt.Sprintf("serviceName=%s&ip=%s&port=8080&ephemeral=true", service, ip))
}

func listRequest(service string) []byte {
	return httpRequest("GET", "/nacos/v1/ns/instance/list?serviceName="+service, "", "")
}

func beatRequest(key int) []byte {
	service, ip := instanceOf(key)
	beat := fmt.Sprintf(`{"ip":"%s","port":8080,"serviceName":"DEFAULT_GROUP@@%s","cluster":"DEFAULT",`+
		`"weight":1,"metadata":{},"scheduled":false}`, ip, service)
	return httpRequest("PUT", "/nacos/v1/ns/instance/beat?serviceName="+
		url.QueryEscape("DEFAULT_GROUP@@"+service)+"&beat="+url.QueryEscape(beat), "", "")
}

func consulRegistration(key int) []byte {
	return jsonRequest("PUT", "/v1/catalog/register", fmt.Sprintf(`{"Node":"host-%d","Address":"%s",`+
		`"Service":{"Service":"web-%d","Port":80,"Meta":{"revision":"%s"}}}`, key, clientIP(key), key, mark))
}

func httpWorkOf(o options) (*httpWork, error) {
	switch o.work {
	case "http-get":
		return prepare(o.keys, "", func(key int) []byte {
			return httpRequest("GET", "/nacos/v1/cs/configs?dataId="+dataID(key)+"&group="+groupOf(key, o.groups), "", "")
		}), nil
	case "http-list":
		return prepare(o.services, "{", func(key int) []byte { return listRequest(serviceName(key)) }), nil
	case "http-register", "fill-instances", "register-chunks":
		return prepare(o.keys, "ok", registerRequest), nil
	case "http-beat":
		return prepare(o.keys, "{", beatRequest), nil
	case "http-publish", "fill-configs":
		return prepare(o.keys, "true", func(key int) []byte { return publishRequest(o, key) }), nil
	case "log-in":
		return prepare(1, `{"accessToken"`, func(int) []byte {
			return httpRequest("POST", "/nacos/v3/auth/user/login", "", "username="+o.user+"&password="+o.password)
		}), nil
	case "memory-get":
		return prepare(o.keys, `{"value":`, func(key int) []byte {
			return httpRequest("GET", memoryPath(key), "", "")
		}), nil
	case "memory-set":
		return prepare(o.keys, `{"success":true`, func(key int) []byte {
			return jsonRequest("POST", memoryPath(key), `{"value":"`+value(o.value)+`"}`)
		}), nil
	case "apollo-configs":
		return prepare(o.keys, `{"appId":"bench"`, apolloRead), nil
	case "conflux-fetch":
		return prepare(o.keys, "v=", func(key int) []byte {
			return httpRequest("GET", "/api/v1/fetch/config/bench/app/prod/"+dataID(key)+"?region=west", "", "")
		}), nil
	case "conflux-publish":
		return prepare(o.keys, "{", func(key int) []byte { return confluxPublish(dataID(key), value(o.value)) }), nil
	case "consul-put":
		return prepare(o.keys, "true", func(key int) []byte { return jsonRequest("PUT", "/v1/kv/"+dataID(key), value(o.value)) }), nil
	case "consul-get":
		return prepare(o.keys, "[{", func(key int) []byte { return httpRequest("GET", "/v1/kv/"+dataID(key), "", "") }), nil
	case "consul-get-stale":
		return prepare(o.keys, "[{", func(key int) []byte { return httpRequest("GET", "/v1/kv/"+dataID(key)+"?stale", "", "") }), nil
	case "consul-register":
		return prepare(o.keys, "true", consulRegistration), nil
	case "consul-health":
		return prepare(o.keys, "[{", func(key int) []byte {
			return httpRequest("GET", "/v1/health/service/web-"+strconv.Itoa(key), "", "")
		}), nil
	}
	return nil, fmt.Errorf("unknown work %q", o.work)
}
