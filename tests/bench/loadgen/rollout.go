package main

import (
	"bytes"
	"errors"
	"fmt"
	"runtime"
	"sync/atomic"
	"time"
)

const (
	rolloutService = "rollout"
	// Each version is marked by a byte that occurs nowhere else in a list. Counting single bytes
	// is fast enough for gigabytes of pushes.
	oldVersion, newVersion = "~", "^"
	finalListWithin        = 60 * time.Second
)

func startProvider(o options, number int, version string) (*nacosConn, error) {
	conn, err := connect(o.grpc, "naming", nil)
	if err != nil {
		return nil, err
	}
	conn.listen()
	return conn, conn.requestWithRetries(registration(rolloutService, clientIP(number), `"version":"`+version+`"`))
}

// rolloutProviders registers -keys instances, each on its own connection. In its second stage it
// replaces -rate of them per second: the new one registers, and then the old one leaves.
func rolloutProviders(o options) (result, error) {
	conns := make([]*nacosConn, o.keys)
	err := inParallel(o.keys, 32, func(i int) (err error) {
		conns[i], err = startProvider(o, i, oldVersion)
		return err
	})
	if err != nil {
		return result{}, err
	}
	report(values{})
	proceed()
	start := time.Now()
	err = inParallel(o.keys, registeringAtOnce, func(i int) (err error) {
		time.Sleep(time.Until(start.Add(time.Duration(float64(i) / o.rate * float64(time.Second)))))
		old := conns[i]
		defer old.close()
		if conns[i], err = startProvider(o, o.keys+i, newVersion); err != nil {
			return err
		}
		return old.requestWithRetries(deregistration(rolloutService, clientIP(i)))
	})
	if err != nil {
		return result{}, err
	}
	report(values{"seconds": time.Since(start).Seconds(), "ended_at": unixSeconds(time.Now())})
	proceed()
	return result{Work: o.work}, nil
}

// rolloutSubscribers subscribes -conns clients. Its second stage resets the counts, and its third
// waits until every client has exactly the -keys new instances.
func rolloutSubscribers(o options) (result, error) {
	runtime.GOMAXPROCS(1) // Reading the pushes must not take all cores from the server.
	var pushes, pushedBytes, lost, current, lastArrival atomic.Int64
	err := inParallel(o.conns, 16, func(i int) error {
		client := newSDK(o, i)
		var isCurrent atomic.Bool
		client.onLost = func() { lost.Add(1) }
		client.onList = func(list []byte, isPush bool) {
			if isPush {
				pushes.Add(1)
				pushedBytes.Add(int64(len(list)))
			}
			isFinal := !bytes.Contains(list, []byte(oldVersion)) && bytes.Count(list, []byte(newVersion)) == o.keys
			if wasFinal := isCurrent.Swap(isFinal); isFinal && !wasFinal {
				lastArrival.Store(time.Now().UnixNano())
				current.Add(1)
			} else if wasFinal && !isFinal {
				current.Add(-1)
			}
		}
		return client.add(subscription(rolloutService))
	})
	if err != nil {
		return result{}, err
	}
	take := func() values {
		return values{"pushes": float64(pushes.Swap(0)), "bytes": float64(pushedBytes.Swap(0)),
			"lost_connections": float64(lost.Swap(0)), "outdated": float64(int64(o.conns) - current.Load()),
			"final_at": float64(lastArrival.Load()) / 1e9}
	}
	report(take())
	proceed()
	report(take())
	proceed()
	within(finalListWithin, func() bool { return current.Load() == int64(o.conns) })
	report(take())
	proceed()
	return result{Work: o.work}, nil
}

// pushProbe returns a caller that changes an instance of its own service and waits for the push.
func pushProbe(o options, number int) (caller, error) {
	lists := make(chan []byte, 16)
	conn, err := connect(o.grpc, "naming", func(_, body []byte) {
		select {
		case lists <- append([]byte(nil), body...):
		default:
		}
	})
	if err != nil {
		return nil, err
	}
	conn.listen()
	service := serviceName(number)
	return callerFunc(func(_ int, revision uint64) error {
		metadata := revisionMetadata(revision)
		if err := conn.request(registration(service, clientIP(number), metadata)); err != nil {
			return err
		}
		for timeout := time.After(grpcTimeout); ; {
			select {
			case list := <-lists:
				if bytes.Contains(list, []byte(metadata)) {
					return nil
				}
			case <-timeout:
				return errors.New("the push did not arrive")
			}
		}
	}), conn.request(subscription(service))
}

// bystanders measures requests and pushes of small services, whatever else the server is doing.
func bystanders(o options) (result, error) {
	const probes, pushesPerSecond, requestsPerSecond = 20, 80, 200
	pushes := &pacedLoad{name: "pushes", rate: pushesPerSecond, keys: 1}
	for i := range probes {
		probe, err := pushProbe(o, i)
		if err != nil {
			return result{}, err
		}
		pushes.callers = append(pushes.callers, probe)
	}
	o.conns, o.services = probes, probes
	lists, err := pacedHTTP(o, "http-list", requestsPerSecond)
	if err != nil {
		return result{}, err
	}
	queries, err := pacedGRPC(o, "grpc-list", requestsPerSecond, probes, func(key int, _ uint64) []byte {
		return payload("ServiceQueryRequest", fmt.Sprintf(`{"namespace":"public","serviceName":"%s",`+
			`"groupName":"DEFAULT_GROUP","cluster":"","healthyOnly":false}`, serviceName(key)))
	})
	if err != nil {
		return result{}, err
	}
	runInStages([]*pacedLoad{pushes, lists, queries}, func() values { return nil })
	return result{Work: o.work}, nil
}
