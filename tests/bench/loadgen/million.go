package main

import (
	"bytes"
	"fmt"
	"sync/atomic"
	"time"
)

const (
	instancesPerService = 10
	servicesPerHolder   = 1000
	registeringAtOnce   = 128
)

// heldInstance returns the registration of a service's instance with this number.
func heldInstance(shape string, service, client, number int) []byte {
	name := serviceName(service)
	switch shape {
	case "pods":
		return registration(name, clientIP(service*instancesPerService+number),
			`"preserved.register.source":"SPRING_CLOUD"`)
	case "dubbo":
		return registration(name, clientIP(client), fmt.Sprintf(`"anyhost":"true",`+
			`"application":"order-provider","category":"providers","deprecated":"false",`+
			`"dubbo":"2.0.2","dynamic":"true","generic":"false","interface":"com.example.%[1]s",`+
			`"methods":"create,find,update","path":"com.example.%[1]s","pid":"%[2]d",`+
			`"protocol":"dubbo","release":"2.7.23","side":"provider","timestamp":"%[3]d"`,
			name, 1000+client, time.Now().UnixMilli()))
	}
	return registration(name, clientIP(client), "")
}

// holdServices keeps instancesPerService instances in each of -services services until stdin is
// closed. A connection has one instance in each of up to servicesPerHolder services.
func holdServices(o options) (result, error) {
	start := time.Now()
	blocks := (o.services + servicesPerHolder - 1) / servicesPerHolder
	conns, err := connectMany(o, "naming", blocks*instancesPerService, nil)
	if err != nil {
		return result{}, err
	}
	for _, conn := range conns {
		conn.listen()
	}
	err = inParallel(len(conns), registeringAtOnce, func(i int) error {
		first := i % blocks * servicesPerHolder
		for service := first; service < first+servicesPerHolder && service < o.services; service++ {
			if err := conns[i].requestWithRetries(heldInstance(o.shape, service, i, i/blocks)); err != nil {
				return fmt.Errorf("register: %w", err)
			}
		}
		return nil
	})
	if err != nil {
		return result{}, err
	}
	took := time.Since(start).Seconds()
	untilTold(len(conns))
	return result{Work: o.work, Conns: len(conns), Seconds: took,
		Done: uint64(o.services * instancesPerService)}, nil
}

// countInstances lists -count services, spread evenly over all of them, and reports how many of
// the instances of holdServices are missing.
func countInstances(o options) (result, error) {
	var missing atomic.Int64
	err := inParallel(o.conns, o.conns, func(worker int) error {
		client, err := dialHTTP(o.http)
		if err != nil {
			return err
		}
		defer client.conn.Close()
		for n := worker; n < o.count; n += o.conns {
			client.conn.SetDeadline(time.Now().Add(httpTimeout))
			status, list, err := client.do(listRequest(serviceName(n * o.services / o.count)))
			if err != nil || status != 200 {
				return fmt.Errorf("list: %d %.200s %v", status, list, err)
			}
			if listed := bytes.Count(list, ipMember); listed < instancesPerService {
				missing.Add(int64(instancesPerService - listed))
			}
		}
		return nil
	})
	return result{Work: o.work, Done: uint64(o.count), Missing: int(missing.Load())}, err
}

// churnCaller alternates between registering an instance in a service and deregistering it, so
// that every request changes something and the registry keeps its size.
type churnCaller struct {
	conn       *nacosConn
	ip         string
	registered string
}

func (c *churnCaller) call(key int, _ uint64) (int, error) {
	if service := c.registered; service != "" {
		c.registered = ""
		return 0, c.conn.request(deregistration(service, c.ip))
	}
	c.registered = serviceName(key)
	return 0, c.conn.request(registration(c.registered, c.ip, ""))
}

func (c *churnCaller) close() { c.conn.close() }

func churn(o options) (result, error) {
	const firstClient = 1 << 20 // These addresses differ from those of holdServices.
	conns, err := connectMany(o, "naming", o.conns, nil)
	if err != nil {
		return result{}, err
	}
	callers := make([]caller, len(conns))
	for i, conn := range conns {
		callers[i] = &churnCaller{conn: conn, ip: clientIP(firstClient + i)}
	}
	defer closeAll(callers)
	return timedLoop(o, callers, o.services)
}
