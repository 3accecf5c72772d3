package main

import (
	"fmt"
	"strings"
	"sync"
	"time"
)

const (
	sdkRetryPause  = 100 * time.Millisecond
	sdkRetryWithin = 90 * time.Second
)

// sdk behaves like the naming client of a Nacos SDK. It acknowledges pushes and probes. When it
// loses its connection, it connects to another node and repeats its registrations and
// subscriptions.
type sdk struct {
	// onList gets the instance lists of pushes and subscribe responses, in the order of arrival.
	onList      func(list []byte, isPush bool)
	onLost      func()
	onRecovered func()

	addresses []string
	lock      sync.Mutex
	at        int // the index of the current address
	detour    int // This spreads the clients of a lost node over the other nodes.
	conn      *nacosConn
	requests  [][]byte
	accepted  int // how many of the requests have succeeded on this connection
}

// newSDK returns a client that is not connected yet. Consecutive numbers use different nodes.
func newSDK(o options, number int) *sdk {
	s := &sdk{addresses: strings.Split(o.grpc, ","), onList: func([]byte, bool) {},
		onLost: func() {}, onRecovered: func() {}}
	s.at = number % len(s.addresses)
	if others := len(s.addresses) - 1; others > 0 {
		s.detour = number / len(s.addresses) % others
	}
	return s
}

// add sends requests that are repeated on every later connection.
func (s *sdk) add(requests ...[]byte) error {
	s.lock.Lock()
	defer s.lock.Unlock()
	s.requests = append(s.requests, requests...)
	return s.catchUp()
}

func (s *sdk) catchUp() error {
	for start := time.Now(); s.accepted < len(s.requests); {
		if err := s.sendNext(); err != nil {
			if time.Since(start) > sdkRetryWithin {
				return fmt.Errorf("gave up after %v: %w", sdkRetryWithin, err)
			}
			time.Sleep(sdkRetryPause)
		}
	}
	return nil
}

func (s *sdk) sendNext() error {
	if s.conn == nil {
		if err := s.connect(); err != nil {
			s.at = (s.at + 1) % len(s.addresses)
			return err
		}
	}
	err := s.conn.request(s.requests[s.accepted])
	if err == nil {
		s.accepted++
	} else if !isRefusal(err) {
		s.disconnect()
	}
	return err
}

func (s *sdk) connect() error {
	conn, err := connect(s.addresses[s.at], "naming", nil)
	if err != nil {
		return err
	}
	conn.onPush = func(kind, body []byte) {
		switch string(kind) {
		case "NotifySubscriberRequest":
			s.onList(body, true)
		case "ConnectResetRequest":
			conn.close()
		}
	}
	conn.onResponse = func(kind, body []byte) {
		if string(kind) == "SubscribeServiceResponse" && isSuccess(body) {
			s.onList(body, false)
		}
	}
	conn.onClose = func() { s.replace(conn) }
	s.conn = conn
	conn.listen()
	return nil
}

func (s *sdk) disconnect() {
	s.conn.close()
	s.conn, s.accepted = nil, 0
	s.at = (s.at + 1 + s.detour) % len(s.addresses)
}

// replace reconnects, unless a failed request has already done that. A client that gives up never
// calls onRecovered.
func (s *sdk) replace(lost *nacosConn) {
	s.onLost()
	s.lock.Lock()
	defer s.lock.Unlock()
	if s.conn == lost {
		s.disconnect()
	}
	if s.catchUp() == nil {
		s.onRecovered()
	}
}
