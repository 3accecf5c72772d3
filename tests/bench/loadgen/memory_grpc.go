package main

import (
	"bytes"
	"fmt"
)

const pathMemorySet = "/com.github.sydowma.memquorum.MemQuorumService/Set"

// memorySetter is httpCaller for MemQuorum's gRPC service: one call at a time, made beforehand.
type memorySetter struct {
	work             *httpWork
	h2               *h2
	buffer, response []byte
}

func (m *memorySetter) call(key int, number uint64) (int, error) {
	if _, err := m.h2.send(pathMemorySet, m.work.request(key, number, &m.buffer), true); err != nil {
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
		return 0, fmt.Errorf("set: %.200q", m.response)
	}
	return len(m.response), nil
}

func (m *memorySetter) close() { m.h2.conn.Close() }

func memoryGRPCSet(o options) (result, error) {
	const successIsTrue = "\x08\x01"
	work := prepare(o.keys, successIsTrue, func(key int) []byte {
		names := field(field(nil, 1, []byte(userOf(key))), 2, []byte(dataID(key)))
		return field(names, 3, []byte(value(o.value)))
	})
	var callers []caller
	defer func() { closeAll(callers) }()
	for len(callers) < o.conns {
		h, err := dialH2(o.grpc)
		if err != nil {
			return result{}, err
		}
		callers = append(callers, &memorySetter{work: work, h2: h})
	}
	return closedLoop(o, callers, o.keys), nil
}
