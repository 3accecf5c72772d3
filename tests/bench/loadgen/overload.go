package main

import (
	"bytes"
	"fmt"
	"math/rand"
	"sync"
	"sync/atomic"
	"time"
)

const (
	// A connection writes this many calls at once, which keeps the generator cheaper than the server.
	callsPerWrite     = 4
	servicesPerClient = 4
	mixServices       = 1000
)

// mixTally classifies the calls of all connections.
type mixTally struct {
	// Throughput counts the responses of this period, which leaves out the start and the end.
	from, until time.Time

	lock               sync.Mutex
	succeeded, refused histogram
	offered, unsent    int
	useful             int
	lastRefusal        string
}

// count ignores late responses, so they remain among the calls that timed out.
func (t *mixTally) count(call *mixCall) {
	now := time.Now()
	took := now.Sub(call.due)
	if took > clientDeadline {
		return
	}
	succeeded := isSuccess(call.response)
	t.lock.Lock()
	defer t.lock.Unlock()
	if !succeeded {
		t.refused.add(took)
		if t.lastRefusal = "a gRPC status or a reset"; len(call.response) > grpcHeadSize {
			_, body := kindAndBody(call.response[grpcHeadSize:])
			t.lastRefusal = string(body)
		}
		return
	}
	t.succeeded.add(took)
	if now.After(t.from) && now.Before(t.until) {
		t.useful++
	}
}

type mixCall struct {
	due      time.Time
	response []byte
}

// mixConn has many calls in flight. Like the Java SDK, it neither announces its deadline nor
// cancels a call that has timed out.
type mixConn struct {
	*nacosConn
	number  int
	options options
	tally   *mixTally

	lock    sync.Mutex
	random  *rand.Rand
	pending map[uint32]*mixCall
}

// nextMessage draws from the mix: half publishes, a quarter reads and a quarter registrations.
func (c *mixConn) nextMessage() []byte {
	number := c.random.Uint64()
	key := int(number >> 8 % uint64(c.options.keys))
	switch number % 4 {
	case 0:
		return queryMessage(key, c.options.groups)
	case 1:
		service := (c.number*servicesPerClient + key%servicesPerClient) % mixServices
		return registration(fmt.Sprint("mix-", service), clientIP(c.number), revisionMetadata(number))
	}
	return publishMessage(key, c.options.groups, number, c.options.value)
}

// offer starts n calls. Those that the server's HTTP/2 limits hold back count as timed out.
func (c *mixConn) offer(n int, due time.Time) {
	c.lock.Lock()
	var messages [][]byte
	// One stream carries the pushes.
	for len(messages) < n && 1+len(c.pending)+len(messages) < c.h2.streamsMax() {
		messages = append(messages, c.nextMessage())
	}
	streams, frames := c.h2.encodeCalls(messages)
	for _, stream := range streams {
		c.pending[stream] = &mixCall{due: due}
	}
	c.lock.Unlock()
	c.tally.lock.Lock()
	c.tally.offered += n
	c.tally.unsent += n - len(streams)
	c.tally.lock.Unlock()
	if len(frames) > 0 {
		c.h2.conn.Write(frames) // If this fails, the calls time out.
	}
}

// receive counts responses until the connection ends. In a closed loop it also replaces them.
func (c *mixConn) receive(isClosedLoop bool) error {
	for ended := 0; ; {
		f, err := c.h2.read()
		if err == nil && f.stream == c.stream && f.kind == frameData {
			err = c.receivePushes(f.body)
		}
		if err != nil {
			return err
		}
		isLast := f.kind == frameReset || f.flags&flagEndStream != 0
		c.lock.Lock()
		call := c.pending[f.stream]
		if isLast {
			delete(c.pending, f.stream)
		}
		c.lock.Unlock()
		if call != nil && f.kind == frameData {
			call.response = append(call.response, f.body...)
		}
		if call != nil && isLast {
			c.tally.count(call)
			ended++
		}
		if isClosedLoop && ended >= callsPerWrite && time.Now().Before(c.tally.until) {
			c.offer(ended, time.Now())
			ended = 0
		}
	}
}

func (c *mixConn) offerAtRate(start time.Time) {
	interval := time.Duration(callsPerWrite * float64(c.options.conns) / c.options.rate * float64(time.Second))
	due := start.Add(interval * time.Duration(c.number) / time.Duration(c.options.conns))
	for ; time.Now().Before(c.tally.until) && due.Before(c.tally.until); due = due.Add(interval) {
		time.Sleep(time.Until(due))
		c.offer(callsPerWrite, due)
	}
}

func (c *mixConn) isIdle() bool {
	c.lock.Lock()
	defer c.lock.Unlock()
	return len(c.pending) == 0
}

// mix offers -rate calls per second for -seconds, whether or not the server keeps up. Without
// -rate, each connection keeps -count calls in flight. The first quarter is a warm-up.
func mix(o options) (result, error) {
	conns, err := connectMany(o, "naming", o.conns, nil)
	if err != nil {
		return result{}, err
	}
	start := time.Now()
	t := &mixTally{from: start.Add(o.duration() / 4), until: start.Add(o.duration())}
	var lost atomic.Uint64
	clients := make([]*mixConn, len(conns))
	for i, conn := range conns {
		c := &mixConn{nacosConn: conn, number: i, options: o, tally: t, pending: map[uint32]*mixCall{},
			random: rand.New(rand.NewSource(start.UnixNano() + int64(i)))}
		clients[i] = c
		if o.rate > 0 {
			go c.offerAtRate(start)
		} else {
			c.offer(o.count, time.Now())
		}
		go func() { c.receive(o.rate == 0); lost.Add(1) }()
	}
	time.Sleep(time.Until(t.until))
	for _, c := range clients {
		within(time.Until(t.until.Add(clientDeadline)), c.isIdle)
	}
	t.lock.Lock()
	defer t.lock.Unlock()
	return result{Work: o.work, Conns: o.conns, Done: t.succeeded.total, LastError: t.lastRefusal,
		RPS: float64(t.useful) / t.until.Sub(t.from).Seconds(), P99: t.succeeded.quantile(0.99),
		Values: values{"offered": float64(t.offered), "unsent": float64(t.unsent),
			"refused": float64(t.refused.total), "refusal_p99_us": t.refused.quantile(0.99),
			"lost_connections": float64(lost.Load())}}, nil
}

// heartbeats keeps -keys instances alive over HTTP, which fill-instances has registered, and sends
// the health checks of SDKs. A subscriber counts lists with an unhealthy or missing instance.
func heartbeats(o options) (result, error) {
	const beatInterval, healthChecksPerSecond = 5, 100
	var damaged atomic.Int64
	subscriber := newSDK(o, 0)
	subscriber.onList = func(list []byte, _ bool) {
		if hasUnhealthy(list) || bytes.Count(list, ipMember) < o.keys/services {
			damaged.Add(1)
		}
	}
	for service := 0; service < services; service++ {
		if err := subscriber.add(subscription(serviceName(service))); err != nil {
			return result{}, err
		}
	}
	beats, err := pacedHTTP(o, "http-beat", float64(o.keys)/beatInterval)
	if err != nil {
		return result{}, err
	}
	check := payload("HealthCheckRequest", "{}")
	checks, err := pacedGRPC(o, "grpc-health-check", healthChecksPerSecond, 1, func(int, uint64) []byte { return check })
	if err != nil {
		return result{}, err
	}
	beats.deadline, checks.deadline = clientDeadline, clientDeadline
	runInStages([]*pacedLoad{beats, checks}, func() values {
		return values{"damaged_lists": float64(damaged.Swap(0))}
	})
	return result{Work: o.work}, nil
}
