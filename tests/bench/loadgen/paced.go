package main

import (
	"fmt"
	"sync"
	"time"
)

// clientDeadline is the default request timeout of the Nacos SDKs.
const clientDeadline = 3 * time.Second

// pacedLoad sends requests at a fixed rate, and goes through the keys in order. If a slow
// response delays the next request of its connection, the delay counts as that request's latency.
type pacedLoad struct {
	name    string
	callers []caller
	rate    float64
	keys    int
	// With a deadline, slower responses are errors, and requests that are overdue are not sent.
	deadline time.Duration

	lock    sync.Mutex
	tally   *tally
	since   time.Time
	stopped chan struct{}
	workers sync.WaitGroup
}

func (p *pacedLoad) start() {
	p.tally, p.since, p.stopped = &tally{}, time.Now(), make(chan struct{})
	for i := range p.callers {
		p.workers.Add(1)
		go p.work(i, p.since)
	}
}

func (p *pacedLoad) work(first int, start time.Time) {
	defer p.workers.Done()
	for n := first; ; n += len(p.callers) {
		due := start.Add(time.Duration(float64(n) / p.rate * float64(time.Second)))
		wait := time.Until(due)
		select {
		case <-p.stopped:
			return
		case <-time.After(wait):
		}
		if wait > 0 {
			due = time.Now() // The inaccuracy of the timer is not the server's latency.
		}
		var err error
		if !p.isOverdue(due) {
			_, err = p.callers[first].call(n%p.keys, uint64(start.UnixMicro())+uint64(n))
		}
		if err == nil && p.isOverdue(due) {
			err = fmt.Errorf("no response within %v", p.deadline)
		}
		p.count(time.Since(due), err)
	}
}

func (p *pacedLoad) isOverdue(due time.Time) bool {
	return p.deadline > 0 && time.Since(due) > p.deadline
}

func (p *pacedLoad) count(took time.Duration, err error) {
	p.lock.Lock()
	defer p.lock.Unlock()
	if err != nil {
		p.tally.fail(err)
	} else {
		p.tally.latency.add(took)
	}
}

// take returns the result since the start or the previous call.
func (p *pacedLoad) take() result {
	p.lock.Lock()
	defer p.lock.Unlock()
	r := summarize(options{work: p.name, conns: len(p.callers)}, []*tally{p.tally}, time.Since(p.since))
	// Requests that wait behind a response that never comes have failed too.
	overdue := p.rate * (r.Seconds - p.deadline.Seconds())
	if p.deadline > 0 && overdue > float64(r.Done+r.Errors) {
		r.Errors, r.LastError = uint64(overdue)-r.Done, "requests are still waiting for a response"
	}
	p.tally, p.since = &tally{}, time.Now()
	return r
}

// timedLoop runs for -seconds: at -rate if that is set, and otherwise as a closed loop.
func timedLoop(o options, callers []caller, keys int) (result, error) {
	return withCPU(o, func() result {
		if o.rate == 0 {
			return closedLoop(o, callers, keys)
		}
		load := &pacedLoad{name: o.work, callers: callers, rate: o.rate, keys: keys}
		load.start()
		time.Sleep(o.duration())
		close(load.stopped)
		load.workers.Wait()
		return load.take()
	})
}

// runInStages keeps the loads running, and reports their results whenever the driver asks. It
// also reports and resets the counters that `counted` returns.
func runInStages(loads []*pacedLoad, counted func() values) {
	for _, load := range loads {
		load.start()
	}
	for report(values{}); proceed(); {
		results := map[string]result{}
		for _, load := range loads {
			results[load.name] = load.take()
		}
		report(map[string]any{"loads": results, "counted": counted()})
	}
}

// callerFunc is a caller that has nothing to close.
type callerFunc func(key int, number uint64) error

func (f callerFunc) call(key int, number uint64) (int, error) { return 0, f(key, number) }
func (f callerFunc) close()                                   {}

// pacedHTTP prepares one of the HTTP works on -conns connections.
func pacedHTTP(o options, name string, rate float64) (*pacedLoad, error) {
	o.work = name
	work, err := httpWorkOf(o)
	if err != nil {
		return nil, err
	}
	return &pacedLoad{name: name, callers: httpCallers(o, work), rate: rate, keys: len(work.requests)}, nil
}

// pacedGRPC prepares unary calls on -conns connections.
func pacedGRPC(o options, name string, rate float64, keys int, message func(int, uint64) []byte) (*pacedLoad, error) {
	conns, err := connectMany(o, "naming", o.conns, nil)
	load := &pacedLoad{name: name, rate: rate, keys: keys}
	for _, conn := range conns {
		conn.listen()
		load.callers = append(load.callers, &grpcCaller{conn, message})
	}
	return load, err
}
