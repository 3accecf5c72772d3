package main

import (
	"bytes"
	"fmt"
	"strconv"
)

// These are the naming requests of an SDK, and the parts of instance lists that scenarios check.

var (
	ipMember        = []byte(`"ip":"`)
	unhealthyMember = []byte(`"healthy":false`)
	// When this is set, a list shows unhealthy instances as healthy.
	protectedMember = []byte(`"reachProtectionThreshold":true`)
)

func serviceName(number int) string { return "svc-" + strconv.Itoa(number) }

// clientIP gives every client its own loopback address.
func clientIP(client int) string {
	return fmt.Sprintf("127.%d.%d.%d", 1+client>>16, client>>8&255, client&255)
}

func instanceRequest(kind, service, ip, metadata string) []byte {
	return payload("InstanceRequest", fmt.Sprintf(`{"namespace":"public","serviceName":"%s",`+
		`"groupName":"DEFAULT_GROUP","type":"%s","instance":{"ip":"%s","port":8080,"weight":1.0,`+
		`"healthy":true,"enabled":true,"ephemeral":true,"clusterName":"DEFAULT","metadata":{%s}}}`,
		service, kind, ip, metadata))
}

func registration(service, ip, metadata string) []byte {
	return instanceRequest("registerInstance", service, ip, metadata)
}

func deregistration(service, ip string) []byte {
	return instanceRequest("deregisterInstance", service, ip, "")
}

func subscription(service string) []byte {
	return payload("SubscribeServiceRequest", `{"namespace":"public","serviceName":"`+service+
		`","groupName":"DEFAULT_GROUP","clusters":"","subscribe":true}`)
}

func revisionMetadata(number uint64) string { return fmt.Sprintf(`"revision":"%d"`, number) }

func hasUnhealthy(list []byte) bool {
	return bytes.Contains(list, unhealthyMember) || bytes.Contains(list, protectedMember)
}

// leadingNumber parses the digits at the start of a text, and skips the byte after them.
func leadingNumber(text []byte) (number int, rest []byte) {
	for i, digit := range text {
		if digit < '0' || digit > '9' {
			return number, text[i+1:]
		}
		number = number*10 + int(digit-'0')
	}
	return number, nil
}

// serviceOf is the inverse of serviceName for the service of a list.
func serviceOf(list []byte) int {
	_, rest, _ := bytes.Cut(list, []byte("svc-"))
	number, _ := leadingNumber(rest)
	return number
}

// eachClient is the inverse of clientIP for every instance of a list. It does not parse the JSON,
// because that would take more CPU time than the server needs for the push.
func eachClient(list []byte, visit func(client int)) {
	for {
		var found bool
		if _, list, found = bytes.Cut(list, []byte(`"ip":"127.`)); !found {
			return
		}
		address := 0
		for range 3 {
			var part int
			part, list = leadingNumber(list)
			address = address<<8 | part
		}
		visit(address - 1<<16)
	}
}
