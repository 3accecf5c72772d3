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
	// These count the calls of the second period by the tenth of a second in which they were due.
	laterOffered, laterSucceeded map[time.Duration]int
}

const recoveryStep = 100 * time.Millisecond

func (t *mixTally) countOffered(due time.Time, calls, unsent int) {
	t.lock.Lock()
	defer t.lock.Unlock()
	if due.After(t.until) {
		t.laterOffered[due.Sub(t.until).Truncate(recoveryStep)] += calls
		return
	}
	t.offered += calls
	t.unsent += unsent
}

// recovery is the time in the second period from which at least 95% of the calls succeed.
func (t *mixTally) recovery() (took time.Duration) {
	for step, offered := range t.laterOffered {
		if 100*t.laterSucceeded[step] < 95*offered && step >= took {
			took = step + recoveryStep
		}
	}
	return took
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
	if call.due.After(t.until) {
		if succeeded {
			t.laterSucceeded[call.due.Sub(t.until).Truncate(recoveryStep)]++
		}
		return
	}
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
	request  []byte
	response []byte
	retries  int
}

// mixConn has many calls in flight. Like the Java SDK, it neither announces its deadline nor
// cancels a call that has timed out.
type mixConn struct {
	*nacosConn
	number  int
	options options
	tally   *mixTally

	// Streams must reach the server in the order of their numbers.
	sending sync.Mutex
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
	var calls []*mixCall
	// One stream carries the pushes.
	for len(calls) < n && 1+len(c.pending)+len(calls) < c.h2.streamsMax() {
		calls = append(calls, &mixCall{due: due, request: c.nextMessage()})
	}
	c.lock.Unlock()
	c.tally.countOffered(due, n, n-c.start(calls))
}

// start returns how many of the calls it has sent.
func (c *mixConn) start(calls []*mixCall) int {
	c.sending.Lock()
	defer c.sending.Unlock()
	messages := make([][]byte, len(calls))
	for i, call := range calls {
		messages[i] = call.request
	}
	streams, frames := c.h2.encodeCalls(messages)
	c.lock.Lock()
	for i, stream := range streams {
		c.pending[stream] = calls[i]
	}
	c.lock.Unlock()
	if len(frames) > 0 {
		c.h2.conn.Write(frames) // If this fails, the calls time out.
	}
	return len(streams)
}

// retry repeats a refused call at once while its caller is waiting, as the Java SDK does.
func (c *mixConn) retry(call *mixCall) bool {
	if call.retries >= c.options.retries || isSuccess(call.response) || time.Since(call.due) > clientDeadline {
		return false
	}
	return c.start([]*mixCall{{due: call.due, request: call.request, retries: call.retries + 1}}) > 0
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
		if call != nil && isLast && !c.retry(call) {
			c.tally.count(call)
			ended++
		}
		if isClosedLoop && ended >= callsPerWrite && time.Now().Before(c.tally.until) {
			c.offer(ended, time.Now())
			ended = 0
		}
	}
}

func (c *mixConn) offerAtRate(rate float64, start, end time.Time) {
	interval := time.Duration(callsPerWrite * float64(c.options.conns) / rate * float64(time.Second))
	due := start.Add(interval * time.Duration(c.number) / time.Duration(c.options.conns))
	for ; time.Now().Before(end) && due.Before(end); due = due.Add(interval) {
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
// -rate, each connection keeps -count calls in flight. The first quarter is a warm-up. With
// -then, a second period at that rate shows how soon the server recovers.
func mix(o options) (result, error) {
	conns, err := connectMany(o, "naming", o.conns, nil)
	if err != nil {
		return result{}, err
	}
	start := time.Now()
	t := &mixTally{from: start.Add(o.duration() / 4), until: start.Add(o.duration()),
		laterOffered: map[time.Duration]int{}, laterSucceeded: map[time.Duration]int{}}
	end := t.until
	if o.then > 0 {
		end = end.Add(o.duration())
	}
	var lost atomic.Uint64
	clients := make([]*mixConn, len(conns))
	for i, conn := range conns {
		c := &mixConn{nacosConn: conn, number: i, options: o, tally: t, pending: map[uint32]*mixCall{},
			random: rand.New(rand.NewSource(start.UnixNano() + int64(i)))}
		clients[i] = c
		if o.rate > 0 {
			go func() {
				c.offerAtRate(o.rate, start, t.until)
				if o.then > 0 {
					c.offerAtRate(o.then, t.until, end)
				}
			}()
		} else {
			c.offer(o.count, time.Now())
		}
		go func() { c.receive(o.rate == 0); lost.Add(1) }()
	}
	time.Sleep(time.Until(end))
	for _, c := range clients {
		within(time.Until(end.Add(clientDeadline)), c.isIdle)
	}
	t.lock.Lock()
	defer t.lock.Unlock()
	return result{Work: o.work, Conns: o.conns, Done: t.succeeded.total, LastError: t.lastRefusal,
		RPS: float64(t.useful) / t.until.Sub(t.from).Seconds(), P99: t.succeeded.quantile(0.99),
		Values: values{"offered": float64(t.offered), "unsent": float64(t.unsent),
			"refused": float64(t.refused.total), "refusal_p99_us": t.refused.quantile(0.99),
			"lost_connections": float64(lost.Load()), "recovery_s": t.recovery().Seconds()}}, nil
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
	for service := range services {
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
