package main

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"net"
	"net/url"
	"sync"
	"sync/atomic"
	"time"
)

const (
	adsService    = "/envoy.service.discovery.v3.AggregatedDiscoveryService/"
	clusterType   = "type.googleapis.com/envoy.config.cluster.v3.Cluster"
	endpointsType = "type.googleapis.com/envoy.config.endpoint.v3.ClusterLoadAssignment"

	xdsInstancesPerService = 3
	xdsConnectingAtOnce    = 8
	xdsDeadline            = 2 * time.Minute
	// A server is calm once it uses less than a tenth of this much time.
	xdsCalmPeriod = 100 * time.Millisecond
	frameBytesMax = 16384
)

func xdsService(key int) string { return fmt.Sprintf("service-%d", key) }

// xdsRegistration is for an ephemeral instance that outlives the run without heartbeats.
func xdsRegistration(key int, ip string) []byte {
	const lasting = `{"preserved.heart.beat.timeout":"3600000","preserved.ip.delete.timeout":"3600000"}`
	return httpRequest("POST", "/nacos/v1/ns/instance", "", fmt.Sprintf(
		"serviceName=%s&ip=%s&port=8080&metadata=%s", xdsService(key), ip, url.QueryEscape(lasting)))
}

func xdsRegister(to *httpClient, key int, ip string) error {
	status, body, err := to.do(xdsRegistration(key, ip))
	if err == nil && status != 200 {
		err = fmt.Errorf("register: %d %s", status, body)
	}
	return err
}

func xdsFill(o options) (result, error) {
	to, err := dialHTTP(o.http)
	for i := 0; err == nil && i < o.keys*xdsInstancesPerService; i++ {
		err = xdsRegister(to, i%o.keys, fmt.Sprintf("127.1.%d.%d", i/250%250, 1+i%250))
	}
	return result{Work: o.work, Done: uint64(o.keys)}, err
}

// xdsStream is a proxy with its own connection. It acknowledges every response, and belongs to one
// goroutine.
type xdsStream struct {
	*h2
	id       uint32
	isDelta  bool
	names    []byte // as fields of a request
	unsent   [][]byte
	pieces   net.Buffers
	sent     int // bytes on this stream, for flow control
	received []byte
}

func openXDS(o options, isDelta bool, names []byte) (*xdsStream, error) {
	h, err := dialH2(o.grpc)
	if err != nil {
		return nil, err
	}
	s := &xdsStream{h2: h, isDelta: isDelta, names: names}
	h.onCredit = s.flush
	method, node, typeURL := "StreamAggregatedResources", byte(2), byte(4)
	if isDelta {
		method, node, typeURL = "DeltaAggregatedResources", 1, 2
	}
	first := field(nil, node, field(nil, 1, []byte(h.conn.LocalAddr().String())))
	if o.count == 0 {
		first = field(first, typeURL, []byte(clusterType))
		defer func() { s.queue(names, field(nil, typeURL, []byte(endpointsType))) }()
	} else {
		first = append(field(first, typeURL, []byte(endpointsType)), names...)
	}
	s.sent = grpcHeadSize + len(first)
	s.id, err = h.send(adsService+method, first, false)
	return s, err
}

// queue does not copy the names, because the generator shares its cores with the server.
func (s *xdsStream) queue(names, rest []byte) {
	head := binary.BigEndian.AppendUint32([]byte{0}, uint32(len(names)+len(rest)))
	s.unsent = append(s.unsent, head, names, rest)
}

// flush sends as much as the connection's and the stream's windows allow.
func (s *xdsStream) flush() error {
	left := 0
	for _, piece := range s.unsent {
		left += len(piece)
	}
	out := s.pieces[:0]
	for {
		size := left
		for _, limit := range [...]int{frameBytesMax, s.credit, s.streamWindow + s.streamCredit - s.sent} {
			if limit < size {
				size = limit
			}
		}
		if size <= 0 {
			break
		}
		out = s.moveUnsent(append(out, appendFrame(nil, frameData, 0, s.id, size)), size)
		left, s.credit, s.sent = left-size, s.credit-size, s.sent+size
	}
	if s.pieces = out; len(out) == 0 {
		return nil
	}
	_, err := out.WriteTo(s.conn)
	return err
}

func (s *xdsStream) moveUnsent(to net.Buffers, size int) net.Buffers {
	for size > 0 {
		piece := s.unsent[0]
		if len(piece) > size {
			piece, s.unsent[0] = piece[:size], piece[size:]
		} else {
			s.unsent = s.unsent[1:]
		}
		to, size = append(to, piece), size-len(piece)
	}
	return to
}

// next returns the next response. It is valid until the following call.
func (s *xdsStream) next() ([]byte, error) {
	for {
		if len(s.received) >= grpcHeadSize {
			if end := grpcHeadSize + int(binary.BigEndian.Uint32(s.received[1:])); len(s.received) >= end {
				message := s.received[grpcHeadSize:end]
				s.received = append([]byte(nil), s.received[end:]...)
				return message, nil
			}
		}
		if err := s.flush(); err != nil {
			return nil, err
		}
		f, err := s.read()
		if err != nil {
			return nil, err
		}
		if f.kind == frameReset || f.flags&flagEndStream != 0 {
			return nil, fmt.Errorf("the stream ended: %.200q", f.body)
		}
		if f.kind == frameData {
			s.received = append(s.received, f.body...)
		}
	}
}

// acknowledge returns the number of endpoint resources in the response.
func (s *xdsStream) acknowledge(response []byte) (count int) {
	var version, typeURL, nonce []byte
	for rest := response; len(rest) > 0; {
		size, n := binary.Uvarint(rest[1:])
		value := rest[1+n : 1+n+int(size)]
		switch rest[0] >> 3 {
		case 1:
			version = value
		case 2:
			count++
		case 4:
			typeURL = value
		case 5:
			nonce = value
		}
		rest = rest[1+n+int(size):]
	}
	names := s.names
	if string(typeURL) != endpointsType {
		names, count = nil, 0
	}
	if s.isDelta {
		s.queue(nil, field(field(nil, 2, typeURL), 6, nonce))
	} else {
		s.queue(names, field(field(field(nil, 1, version), 4, typeURL), 5, nonce))
	}
	return count
}

// xdsChange is what all streams wait for.
type xdsChange struct {
	ip       []byte
	sent     time.Time
	arrivals chan time.Duration
}

func (s *xdsStream) follow(wanted int, loaded func(), change *atomic.Pointer[xdsChange]) error {
	for have := 0; ; {
		response, err := s.next()
		if err != nil {
			return err
		}
		if now := change.Load(); now != nil && bytes.Contains(response, now.ip) {
			now.arrivals <- time.Since(now.sent)
		}
		before := have
		if have += s.acknowledge(response); before < wanted && have >= wanted {
			loaded()
		}
	}
}

func waitUntilCalm(o options) error {
	for start := time.Now(); time.Since(start) < xdsDeadline; {
		before, _ := serverCPU(o)
		time.Sleep(xdsCalmPeriod)
		if after, err := serverCPU(o); err != nil || after-before < xdsCalmPeriod/10 {
			return err
		}
	}
	return errors.New("the server stays busy")
}

// xdsConnect opens streams that have all clusters and their endpoints, as Envoy does. With
// o.count, each has only the endpoints of the first service and of so many others.
func xdsConnect(o options, change *atomic.Pointer[xdsChange], failures chan error) {
	turns := make(chan struct{}, xdsConnectingAtOnce)
	var loading sync.WaitGroup
	var names []byte
	wanted := o.keys
	for i := 0; i < o.conns; i++ {
		if o.count > 0 || i == 0 {
			if names = field(nil, 3, []byte(xdsService(0))); o.count > 0 {
				wanted = 1 + o.count
			}
			for n := 1; n < wanted; n++ {
				names = field(names, 3, []byte(xdsService(1+(i*o.count+n)%(o.keys-1))))
			}
		}
		turns <- struct{}{}
		loading.Add(1)
		go func(names []byte, wanted int) {
			var once sync.Once
			loaded := func() { once.Do(func() { <-turns; loading.Done() }) }
			s, err := openXDS(o, o.work == "xds-delta", names)
			if err == nil {
				err = s.follow(wanted, loaded, change)
			}
			failures <- err
			loaded()
		}(names, wanted)
	}
	loading.Wait()
}

// xdsFanout measures from the sending of a registration until each stream has the new endpoint.
func xdsFanout(o options) (result, error) {
	var change atomic.Pointer[xdsChange]
	failures := make(chan error, o.conns)
	start := time.Now()
	xdsConnect(o, &change, failures)
	connecting := time.Since(start)
	untilTold(o.conns)
	to, err := dialHTTP(o.http)
	t, used := &tally{}, time.Duration(0)
	for round := 0; err == nil && round < o.rounds; round++ {
		before, _ := serverCPU(o)
		ip := fmt.Sprintf("127.2.%d.1", 100+round)
		now := &xdsChange{[]byte(ip), time.Now(), make(chan time.Duration, o.conns)}
		change.Store(now)
		err = xdsRegister(to, 0, ip)
		deadline := time.After(xdsDeadline)
		for i := 0; err == nil && i < o.conns; i++ {
			select {
			case took := <-now.arrivals:
				t.latency.add(took)
			case err = <-failures:
			case <-deadline:
				err = fmt.Errorf("%d streams did not get the change", o.conns-i)
			}
		}
		if err == nil {
			err = waitUntilCalm(o)
		}
		after, _ := serverCPU(o)
		used += after - before
	}
	r := summarize(o, []*tally{t}, connecting)
	r.PushCPUUs = float64(used.Microseconds()) / float64(o.rounds*o.conns)
	return r, err
}
