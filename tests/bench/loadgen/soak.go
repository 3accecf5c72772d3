package main

import (
	"encoding/binary"
	"fmt"
	"net"
	"strings"
	"sync/atomic"
	"time"
)

const (
	soakKeys        = 1000
	soakConfluxKeys = 20
	soakResidents   = 50 // SDKs that stay connected
	soakProxies     = 5  // xDS streams that stay connected
	// Clients that come and go stay for this long, and then close without deregistering.
	soakVisit = 5 * time.Second
)

// soakHTTP lists the HTTP works with their keys and rates. Each write precedes its read.
var soakHTTP = []struct {
	work   string
	shared bool
	keys   int
	rate   float64
	isFill bool
}{
	{"http-publish", false, soakKeys, 30, true},
	{"http-get", false, soakKeys, 100, false},
	{"http-register", false, soakKeys, 10, true},
	{"http-beat", false, soakKeys, soakKeys / 5, false},
	{"http-list", false, soakKeys, 50, false},
	{"consul-put", false, soakKeys, 20, true},
	{"consul-get", false, soakKeys, 50, false},
	{"consul-register", false, 100, 5, true},
	{"consul-health", false, 100, 50, false},
	{"apollo-configs", true, 100, 50, false},
	{"conflux-publish", true, soakConfluxKeys, 5, true},
	{"conflux-fetch", true, soakConfluxKeys, 50, false},
	{"memory-set", true, soakKeys, 30, true},
	{"memory-get", true, soakKeys, 50, false},
}

func soakHTTPLoads(o options) (loads []*pacedLoad, err error) {
	for _, each := range soakHTTP {
		own := o
		if own.keys = each.keys; each.shared {
			own.http = o.shared
		}
		load, err := pacedHTTP(own, each.work, each.rate)
		if err != nil {
			return nil, err
		}
		if each.isFill {
			if filled := countedLoop(own, load.callers, 0, each.keys, each.keys); filled.Errors > 0 {
				return nil, fmt.Errorf("%s: %s", each.work, filled.LastError)
			}
		}
		loads = append(loads, load)
	}
	return loads, nil
}

// joinSDK connects a client that registers, subscribes and listens to a config.
func joinSDK(o options, number int, pushes *atomic.Int64) (*nacosConn, error) {
	conn, err := connect(o.grpc, "naming", func(_, _ []byte) { pushes.Add(1) })
	if err != nil {
		return nil, err
	}
	conn.listen()
	service := serviceName(number % soakResidents)
	listen := payload("ConfigBatchListenRequest", fmt.Sprintf(`{"listen":true,"configListenContexts":`+
		`[{"dataId":"%s","group":"%s","tenant":"","md5":""}]}`, dataID(number), groupOf(number, o.groups)))
	for _, message := range [][]byte{registration(service, clientIP(number), ""), subscription(service), listen} {
		if err := conn.request(message); err != nil {
			conn.close()
			return nil, err
		}
	}
	return conn, nil
}

// joinProxy opens an xDS stream for all clusters and the endpoints of the changing services.
func joinProxy(o options, isDelta bool, responses *atomic.Int64) (net.Conn, error) {
	var names []byte
	for service := range soakResidents {
		names = field(names, 3, []byte(serviceName(service)))
	}
	o.grpc = o.xds
	stream, err := openXDS(o, isDelta, names)
	if err != nil {
		return nil, err
	}
	stream.conn.SetReadDeadline(time.Now().Add(grpcTimeout))
	response, err := stream.next()
	stream.conn.SetReadDeadline(time.Time{})
	if err != nil {
		stream.conn.Close()
		return nil, err
	}
	go func() {
		for err := error(nil); err == nil; response, err = stream.next() {
			if stream.acknowledge(response) > 0 {
				responses.Add(1)
			}
		}
	}()
	return stream.conn, nil
}

// dnsLookup asks for the addresses of a service, and expects at least one.
func dnsLookup(conn net.Conn, service string, id uint16) error {
	query := append(binary.BigEndian.AppendUint16(nil, id), 0, 0, 0, 1, 0, 0, 0, 0, 0, 0)
	for label := range strings.SplitSeq(service+".svc.muster.local.", ".") {
		query = text(query, label)
	}
	conn.SetDeadline(time.Now().Add(grpcTimeout))
	if _, err := conn.Write(append(query, 0, 1, 0, 1)); err != nil {
		return err
	}
	var response [512]byte
	if _, err := conn.Read(response[:]); err != nil {
		return err
	}
	if code := response[3] & 15; code != 0 || binary.BigEndian.Uint16(response[6:]) == 0 {
		return fmt.Errorf("no address for %s, response code %d", service, code)
	}
	return nil
}

// apolloReleases returns a caller that changes an item, releases it, and awaits the notification.
func apolloReleases(o options) caller {
	known := int64(-1)
	return callerFunc(func(_ int, number uint64) error {
		var clients [2]*httpClient
		for i := range clients {
			client, err := dialHTTP(o.shared)
			if err != nil {
				return err
			}
			defer client.conn.Close()
			client.conn.SetDeadline(time.Now().Add(httpTimeout))
			clients[i] = client
		}
		poller, publisher := clients[0], clients[1]
		poller.conn.Write(apolloPoll(known)) // If this fails, so does the read.
		for _, request := range [][]byte{apolloItem(o.password, number), apolloRelease(o.password)} {
			if status, body, err := publisher.do(request); err != nil || status != 200 {
				return fmt.Errorf("release: %d %.200s %v", status, body, err)
			}
		}
		got := awaitNotification(poller)
		known = got.id
		return got.err
	})
}

func soakOtherLoads(o options, pushes, xdsUpdates *atomic.Int64) ([]*pacedLoad, error) {
	queries, err := pacedGRPC(o, "grpc-query", 75, soakKeys, func(key int, _ uint64) []byte {
		return queryMessage(key, o.groups)
	})
	if err != nil {
		return nil, err
	}
	publishes, err := pacedGRPC(o, "grpc-publish", 20, soakKeys, func(key int, number uint64) []byte {
		return publishMessage(key, o.groups, number, o.value)
	})
	if err != nil {
		return nil, err
	}
	resolver, err := net.Dial("udp", o.dns)
	single := func(name string, rate float64, call callerFunc) *pacedLoad {
		return &pacedLoad{name: name, callers: []caller{call}, rate: rate, keys: soakKeys}
	}
	return []*pacedLoad{queries, publishes,
		{name: "apollo-release", callers: []caller{apolloReleases(o)}, rate: 1, keys: 1},
		single("dns", 50, func(key int, number uint64) error {
			return dnsLookup(resolver, serviceName(key), uint16(number))
		}),
		single("sdk-connections", 10, func(key int, _ uint64) error {
			conn, err := joinSDK(o, soakResidents+key%(soakKeys-soakResidents), pushes)
			if err == nil {
				time.AfterFunc(soakVisit, conn.close)
			}
			return err
		}),
		single("xds-streams", 0.5, func(key int, _ uint64) error {
			conn, err := joinProxy(o, key%2 == 0, xdsUpdates)
			if err == nil {
				time.AfterFunc(soakVisit, func() { conn.Close() })
			}
			return err
		})}, err
}

// soak puts a fixed load on all APIs, over a bounded set of keys, until the driver ends it.
func soak(o options) (result, error) {
	o.conns = 4
	var pushes, xdsUpdates atomic.Int64
	loads, err := soakHTTPLoads(o)
	for i := 0; i < soakResidents && err == nil; i++ {
		_, err = joinSDK(o, i, &pushes)
	}
	for i := 0; i < soakProxies && err == nil; i++ {
		_, err = joinProxy(o, i%2 == 0, &xdsUpdates)
	}
	if err != nil {
		return result{}, err
	}
	others, err := soakOtherLoads(o, &pushes, &xdsUpdates)
	if err != nil {
		return result{}, err
	}
	runInStages(append(loads, others...), func() values {
		return values{"SDK pushes": float64(pushes.Swap(0)), "xDS endpoint updates": float64(xdsUpdates.Swap(0))}
	})
	return result{Work: o.work}, nil
}
