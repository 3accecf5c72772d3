package main

import (
	"bytes"
	"fmt"
	"strings"
)

const (
	pathMemorySet = "/com.github.sydowma.memquorum.MemQuorumService/Set"
	pathEtcdPut   = "/etcdserverpb.KV/Put"
)

// unaryCaller is httpCaller for a gRPC method: one call at a time, made beforehand.
type unaryCaller struct {
	path             string
	work             *httpWork
	h2               *h2
	buffer, response []byte
}

func (m *unaryCaller) call(key int, number uint64) (int, error) {
	if _, err := m.h2.send(m.path, m.work.request(key, number, &m.buffer), true); err != nil {
		return 0, err
	}
	m.response = m.response[:0]
	for isLast := false; !isLast; {
		f, err := m.h2.read()
		if err != nil {
			return 0, err
		}
		if f.kind == frameData {
			m.response = append(m.response, f.body...)
		}
		isLast = f.kind == frameReset || f.flags&flagEndStream != 0
	}
	if len(m.response) < grpcHeadSize || !bytes.HasPrefix(m.response[grpcHeadSize:], m.work.want) {
		return 0, fmt.Errorf("%s: %.200q", m.path, m.response)
	}
	return len(m.response), nil
}

func (m *unaryCaller) close() { m.h2.conn.Close() }

func memoryGRPCSet(o options) (result, error) {
	const successIsTrue = "\x08\x01"
	work := prepare(o.keys, successIsTrue, func(key int) []byte {
		names := field(field(nil, 1, []byte(userOf(key))), 2, []byte(dataID(key)))
		return field(names, 3, []byte(value(o.value)))
	})
	return unaryLoad(o, pathMemorySet, work)
}

// etcdPut uses etcd's native API, which costs it less than its JSON gateway.
func etcdPut(o options) (result, error) {
	const beginsWithHeader = "\x0a"
	return unaryLoad(o, pathEtcdPut, prepare(o.keys, beginsWithHeader, func(key int) []byte {
		return field(field(nil, 1, []byte(dataID(key))), 2, []byte(value(o.value)))
	}))
}

func unaryLoad(o options, path string, work *httpWork) (result, error) {
	addresses := strings.Split(o.grpc, ",")
	var callers []caller
	defer func() { closeAll(callers) }()
	for len(callers) < o.conns {
		h, err := dialH2(addresses[len(callers)%len(addresses)])
		if err != nil {
			return result{}, err
		}
		callers = append(callers, &unaryCaller{path: path, work: work, h2: h})
	}
	return timedLoop(o, callers, o.keys)
}
