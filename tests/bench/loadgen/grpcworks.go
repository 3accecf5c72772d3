package main

import (
	"bytes"
	"crypto/md5"
	"fmt"
	"strings"
	"sync/atomic"
	"time"
)

// grpcCaller sends unary requests over one connection with its stream.
type grpcCaller struct {
	conn    *nacosConn
	message func(key int, number uint64) []byte
}

func (g *grpcCaller) call(key int, number uint64) (int, error) {
	err := g.conn.request(g.message(key, number))
	return len(g.conn.answer), err
}

func (g *grpcCaller) close() { g.conn.close() }

// connectMany opens n connections, a few at a time, to each address in turn.
func connectMany(o options, module string, n int, onPush func(i int) func(kind, body []byte)) ([]*nacosConn, error) {
	addresses := strings.Split(o.grpc, ",")
	conns := make([]*nacosConn, n)
	err := inParallel(n, 32, func(i int) (err error) {
		var push func(kind, body []byte)
		if onPush != nil {
			push = onPush(i)
		}
		if conns[i], err = connect(addresses[i%len(addresses)], module, push); err != nil {
			return fmt.Errorf("connection %d: %w", i, err)
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	return conns, nil
}

func instanceMessage(key int) []byte {
	service, ip := instanceOf(key)
	return registration(service, ip, "")
}

func queryMessage(key, groups int) []byte {
	return payload("ConfigQueryRequest",
		fmt.Sprintf(`{"dataId":"%s","group":"%s","tenant":""}`, dataID(key), groupOf(key, groups)))
}

// listenMessage repeats the listens of a client that has ten filled configs.
func listenMessage(first int, o options) []byte {
	sum := md5.Sum([]byte(value(o.value)))
	contexts := make([]string, 10)
	for i := range contexts {
		key := (first + i) % o.keys
		contexts[i] = fmt.Sprintf(`{"dataId":"%s","group":"%s","tenant":"","md5":"%x"}`,
			dataID(key), groupOf(key, o.groups), sum)
	}
	return payload("ConfigBatchListenRequest",
		`{"listen":true,"configListenContexts":[`+strings.Join(contexts, ",")+`]}`)
}

func publishMessage(key, groups int, number uint64, size int) []byte {
	return payload("ConfigPublishRequest", fmt.Sprintf(
		`{"dataId":"%s","group":"%s","tenant":"","content":"%s","additionMap":{}}`,
		dataID(key), groupOf(key, groups), numbered(size, number)))
}

func grpcMessages(o options) (module string, make1 func(key int, number uint64) []byte, err error) {
	switch o.work {
	case "grpc-query", "grpc-register":
		messages := make([][]byte, o.keys)
		for key := range messages {
			if o.work == "grpc-register" {
				messages[key] = instanceMessage(key)
			} else {
				messages[key] = queryMessage(key, o.groups)
			}
		}
		return map[bool]string{true: "naming", false: "config"}[o.work == "grpc-register"],
			func(key int, _ uint64) []byte { return messages[key] }, nil
	case "grpc-listen":
		return "config", nil, nil // each client has its own message
	case "grpc-publish":
		return "config", func(key int, number uint64) []byte { return publishMessage(key, o.groups, number, o.value) }, nil
	}
	return "", nil, fmt.Errorf("unknown work %q", o.work)
}

func grpcCallers(o options) ([]caller, error) {
	module, message, err := grpcMessages(o)
	if err != nil {
		return nil, err
	}
	conns, err := connectMany(o, module, o.conns, nil)
	if err != nil {
		return nil, err
	}
	callers := make([]caller, len(conns))
	for i, conn := range conns {
		callers[i] = &grpcCaller{conn, message}
		if message == nil {
			own := listenMessage(10*i, o)
			callers[i] = &grpcCaller{conn, func(int, uint64) []byte { return own }}
		}
	}
	return callers, nil
}

const (
	fanoutRounds   = 10
	fanoutDeadline = 10 * time.Second
)

// fanout has o.conns clients listen to one config, publishes it again and again,
// and measures from sending each publish until each client is notified. The server's CPU
// time covers the publish, the notifications and their acknowledgements.
func fanout(o options) (result, error) {
	var told atomic.Int64
	arrivals := make([]atomic.Int64, o.conns) // nanoseconds since the start; 0 = none
	start := time.Now()
	conns, err := connectMany(o, "config", o.conns, func(i int) func(kind, body []byte) {
		return func(kind, _ []byte) {
			if bytes.HasPrefix(kind, []byte("ConfigChangeNotify")) {
				arrivals[i].Store(int64(time.Since(start)))
				told.Add(1)
			}
		}
	})
	if err != nil {
		return result{}, err
	}
	defer func() {
		for _, conn := range conns {
			conn.close()
		}
	}()
	publisher, err := dialHTTP(o.http)
	if err != nil {
		return result{}, err
	}
	for _, conn := range conns {
		conn.listen()
	}
	t, missing := &tally{}, 0
	var used time.Duration
	for round := 0; round <= fanoutRounds; round++ {
		content := fmt.Sprintf("round-%d-%d", round, start.UnixNano())
		told.Store(0)
		before, err := settledCPU(o)
		if err != nil {
			return result{}, err
		}
		sent := time.Since(start)
		if err := publishOnce(publisher, content); err != nil {
			return result{}, err
		}
		if round > 0 { // nobody listens before the first publish
			for told.Load() < int64(o.conns) && time.Since(start)-sent < fanoutDeadline {
				time.Sleep(time.Millisecond)
			}
			after, err := settledCPU(o)
			if err != nil {
				return result{}, err
			}
			used += after - before
			missing += o.conns - int(told.Load())
			for i := range arrivals {
				if arrival := time.Duration(arrivals[i].Swap(0)); arrival > 0 {
					t.latency.add(arrival - sent)
				}
			}
		}
		if err := listenAll(conns, content); err != nil {
			return result{}, err
		}
	}
	r := summarize(o, []*tally{t}, time.Since(start))
	r.Missing = missing
	r.PushCPUUs = float64(used.Nanoseconds()) / 1000 / float64(fanoutRounds*o.conns)
	return r, nil
}

func publishOnce(publisher *httpClient, content string) error {
	status, body, err := publisher.do(httpRequest("POST", "/nacos/v1/cs/configs", "",
		"dataId=fanout&group="+group+"&content="+content))
	if err == nil && (status != 200 || string(body) != "true") {
		err = fmt.Errorf("publish: %d %s", status, body)
	}
	return err
}

func listenAll(conns []*nacosConn, content string) error {
	message := payload("ConfigBatchListenRequest", fmt.Sprintf(`{"listen":true,"configListenContexts":`+
		`[{"dataId":"fanout","group":"%s","tenant":"","md5":"%x"}]}`, group, md5.Sum([]byte(content))))
	for _, conn := range conns {
		if err := conn.request(message); err != nil {
			return fmt.Errorf("listen: %w", err)
		}
	}
	return nil
}
