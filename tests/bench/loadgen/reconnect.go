package main

import (
	"sync"
	"time"
)

const (
	subscriptionsPerClient = 10
	completeWithin         = 60 * time.Second
)

// fleet is a set of SDKs and as many services. Client i has an instance in each of the services
// i to i+9, so every service has instances on every node. All instances stay alive.
type fleet struct {
	size int

	lock         sync.Mutex
	disconnected int // connections that were lost and are not replaced yet
	incomplete   int // subscriptions whose latest list lacks an instance
	lastServed   time.Time
	counted      values
}

func (f *fleet) subscribedBy(client, n int) int {
	return (client + (n+1)*(f.size/(subscriptionsPerClient+1))) % f.size
}

func (f *fleet) isComplete(service int, list []byte) bool {
	seen := 0
	eachClient(list, func(client int) {
		if offset := (service - client + f.size) % f.size; offset < instancesPerService {
			seen |= 1 << offset
		}
	})
	return seen == 1<<instancesPerService-1 && !hasUnhealthy(list)
}

// update changes the state under the lock, and records when the last client was served again.
func (f *fleet) update(change func()) {
	f.lock.Lock()
	defer f.lock.Unlock()
	wasServed := f.disconnected+f.incomplete == 0
	change()
	if !wasServed && f.disconnected+f.incomplete == 0 {
		f.lastServed = time.Now()
	}
}

func (f *fleet) isServed() bool {
	f.lock.Lock()
	defer f.lock.Unlock()
	return f.disconnected+f.incomplete == 0
}

func (f *fleet) newClient(o options, number int) *sdk {
	client := newSDK(o, number)
	hasAll := map[int]bool{}
	client.onList = func(list []byte, _ bool) {
		service := serviceOf(list)
		isComplete := f.isComplete(service, list)
		f.update(func() {
			f.counted["lists"]++
			if !isComplete {
				f.counted["incomplete_lists"]++
			}
			if isComplete && !hasAll[service] {
				f.incomplete--
			} else if !isComplete && hasAll[service] {
				f.incomplete++
			}
			hasAll[service] = isComplete
		})
	}
	client.onLost = func() {
		f.update(func() { f.disconnected++; f.counted["lost_connections"]++ })
	}
	client.onRecovered = func() {
		f.update(func() { f.disconnected--; f.counted["reconnected_at"] = unixSeconds(time.Now()) })
	}
	return client
}

// take returns the current state, and the counts since the previous call.
func (f *fleet) take() values {
	f.lock.Lock()
	defer f.lock.Unlock()
	taken := f.counted
	f.counted = values{}
	taken["disconnected"], taken["incomplete"] = float64(f.disconnected), float64(f.incomplete)
	taken["served_at"] = unixSeconds(f.lastServed)
	return taken
}

// reconnect has three stages. It registers and subscribes -conns clients. It then resets its
// counts, after which the driver kills a node. Finally it watches the clients for -seconds,
// because a server can still drop instances long after their clients have returned.
func reconnect(o options) (result, error) {
	f := &fleet{size: o.conns, incomplete: o.conns * subscriptionsPerClient, counted: values{}}
	clients := make([]*sdk, f.size)
	err := inParallel(f.size, registeringAtOnce, func(i int) (err error) {
		clients[i] = f.newClient(o, i)
		for n := 0; n < instancesPerService && err == nil; n++ {
			err = clients[i].add(registration(serviceName((i+n)%f.size), clientIP(i), ""))
		}
		return err
	})
	if err != nil {
		return result{}, err
	}
	err = inParallel(f.size, registeringAtOnce, func(i int) (err error) {
		for n := 0; n < subscriptionsPerClient && err == nil; n++ {
			err = clients[i].add(subscription(serviceName(f.subscribedBy(i, n))))
		}
		return err
	})
	if err != nil {
		return result{}, err
	}
	within(completeWithin, f.isServed)
	report(f.take())
	proceed()
	report(f.take())
	proceed()
	time.Sleep(o.duration())
	within(completeWithin, f.isServed)
	report(f.take())
	proceed()
	return result{Work: o.work}, nil
}
