package main

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"strings"
	"sync"
	"time"
)

const (
	grpcTimeout  = 10 * time.Second
	largeMessage = 1 << 16
	pathUnary    = "/Request/request"
	pathStream   = "/BiRequestStream/requestBiStream"
)

const defaultClientIP = "127.0.0.1"

func field(to []byte, number byte, value []byte) []byte {
	to = append(to, number<<3|2)
	to = binary.AppendUvarint(to, uint64(len(value)))
	return append(to, value...)
}

// payload is Nacos' envelope: Payload{metadata=2{type=3, headers=7, clientIp=8},
// body=3{value=2}}.
func payload(kind, json string) []byte { return payloadFrom(defaultClientIP, kind, json) }

func payloadFrom(ip, kind, json string) []byte {
	metadata := field(field(nil, 3, []byte(kind)), 8, []byte(ip))
	metadata = append(metadata, shown.entry...)
	return field(field(nil, 2, metadata), 3, field(nil, 2, []byte(json)))
}

// member finds a length-delimited field of a message; nil if there is none.
func member(message []byte, number uint64) []byte {
	for len(message) > 0 {
		tag, n := binary.Uvarint(message)
		if n <= 0 || tag&7 != 2 {
			return nil
		}
		message = message[n:]
		size, n := binary.Uvarint(message)
		if n <= 0 || uint64(len(message)-n) < size {
			return nil
		}
		if tag>>3 == number {
			return message[n : n+int(size)]
		}
		message = message[n+int(size):]
	}
	return nil
}

func kindAndBody(message []byte) (kind, body []byte) {
	return member(member(message, 2), 3), member(member(message, 3), 2)
}

var successCode = []byte(`"resultCode":200`)

func isSuccess(response []byte) bool { return bytes.Contains(response, successCode) }

// refusal is the body of a response that reports an error.
type refusal string

func (r refusal) Error() string { return string(r) }

// isRefusal reports whether a request failed although its connection works.
func isRefusal(err error) bool {
	_, hasBody := err.(refusal)
	return hasBody || err == errTrailersOnly
}

// nacosConn is one client: a connection of its own with its stream. Either the
// caller of `request` reads (nobody else is woken: least work), or, after `listen`,
// a goroutine that also hears pushes while nobody calls.
type nacosConn struct {
	h2      *h2
	stream  uint32
	pushes  []byte // of the stream, from the last incomplete message on
	answer  []byte // of the call under way
	onPush  func(kind, body []byte)
	taken   int // bytes of the stream since its last window update
	listens bool
	call    sync.Mutex
	called  uint32
	done    chan error

	// These are optional, and are called by the goroutine that reads.
	onResponse func(kind, body []byte)
	onClose    func()
}

// connect does what an SDK does at its start. onPush gets each push before it is
// acknowledged.
func connect(address, module string, onPush func(kind, body []byte)) (*nacosConn, error) {
	return connectAs(defaultClientIP, address, module, onPush)
}

// connectAs declares that address as the client's.
func connectAs(ip, address, module string, onPush func(kind, body []byte)) (*nacosConn, error) {
	h, err := dialH2(address)
	if err != nil {
		return nil, err
	}
	c := &nacosConn{h2: h, onPush: onPush, done: make(chan error, 1)}
	h.conn.SetDeadline(time.Now().Add(3 * grpcTimeout))
	if err = c.open(ip, module); err != nil {
		c.close()
		return nil, err
	}
	h.conn.SetDeadline(time.Time{})
	return c, nil
}

func (c *nacosConn) open(ip, module string) (err error) {
	if err = c.request(payload("ServerCheckRequest", "{}")); err != nil {
		return err
	}
	setup := payloadFrom(ip, "ConnectionSetupRequest", fmt.Sprintf(`{"clientVersion":"Nacos-Java-Client:v3.1.0",`+
		`"tenant":"","labels":{"source":"sdk","module":"%s"},"abilityTable":{}}`, module))
	if c.stream, err = c.h2.send(pathStream, setup, false); err != nil {
		return err
	}
	// Set-up has no answer of its own: the connection is registered once a health
	// check is accepted.
	check := payload("HealthCheckRequest", "{}")
	for end := time.Now().Add(grpcTimeout); ; time.Sleep(10 * time.Millisecond) {
		if err = c.request(check); err == nil || time.Now().After(end) {
			return err
		}
	}
}

// request is one unary call; only resultCode 200 is no error.
func (c *nacosConn) request(message []byte) (err error) {
	for err = c.start(message); err == errNoCredit && !c.listens; err = c.start(message) {
		if _, err = c.readOne(); err != nil {
			return err
		}
	}
	if err == nil {
		err = c.await()
	}
	if err != nil {
		return err
	}
	if len(c.answer) < grpcHeadSize {
		return errTrailersOnly
	}
	if _, body := kindAndBody(c.answer[grpcHeadSize:]); !isSuccess(body) {
		return refusal(body)
	}
	if cap(c.answer) > largeMessage {
		c.answer = nil
	}
	return nil
}

// requestWithRetries repeats a request that the server refuses, as SDKs do.
func (c *nacosConn) requestWithRetries(message []byte) error {
	const triesMax = 5
	for tries := 1; ; tries++ {
		err := c.request(message)
		if !isRefusal(err) || tries == triesMax {
			return err
		}
		time.Sleep(sdkRetryPause)
	}
}

func (c *nacosConn) start(message []byte) (err error) {
	c.call.Lock()
	defer c.call.Unlock()
	c.answer = c.answer[:0]
	c.called, err = c.h2.send(pathUnary, message, true)
	return err
}

func (c *nacosConn) await() (err error) {
	if c.listens {
		timeout := time.NewTimer(grpcTimeout)
		defer timeout.Stop()
		select {
		case err = <-c.done:
		case <-timeout.C:
			err = errors.New("no answer in time")
		}
		return err
	}
	for ended := false; !ended && err == nil; {
		ended, err = c.readOne()
	}
	return err
}

// listen lets a goroutine read from now on.
func (c *nacosConn) listen() {
	c.listens = true
	go func() {
		for {
			ended, err := c.readOne()
			if ended && c.onResponse != nil && len(c.answer) > grpcHeadSize {
				c.onResponse(kindAndBody(c.answer[grpcHeadSize:]))
			}
			if err != nil || ended {
				select {
				case c.done <- err:
				default: // nobody waits
				}
			}
			if err != nil {
				c.close()
				if c.onClose != nil {
					c.onClose()
				}
				return
			}
		}
	}()
}

// readOne reads one frame; ended: the answer of the call under way is complete.
func (c *nacosConn) readOne() (ended bool, err error) {
	f, err := c.h2.read()
	if err != nil {
		return false, err
	}
	c.call.Lock()
	called := c.called
	c.call.Unlock()
	switch {
	case f.stream == c.stream && f.kind == frameData:
		return false, c.receivePushes(f.body)
	case f.stream == c.stream && (f.kind == frameReset || f.flags&flagEndStream != 0):
		return false, errors.New("the server ended the stream")
	case f.stream != called:
		return false, nil
	case f.kind == frameReset:
		return false, fmt.Errorf("the call was reset: %x", f.body)
	case f.kind == frameData:
		c.answer = append(c.answer, f.body...)
	}
	return f.flags&flagEndStream != 0, nil
}

// receivePushes takes data of the stream, and acknowledges the pushes that are complete.
func (c *nacosConn) receivePushes(data []byte) error {
	c.pushes = append(c.pushes, data...)
	if c.taken += len(data); c.taken >= windowStep {
		if err := c.h2.raw(appendWindowUpdate(nil, c.stream, uint32(c.taken))); err != nil {
			return err
		}
		c.taken = 0
	}
	for len(c.pushes) >= grpcHeadSize {
		size := grpcHeadSize + int(binary.BigEndian.Uint32(c.pushes[1:]))
		if len(c.pushes) < size {
			if cap(c.pushes) < size { // Growing in steps would copy a large push many times.
				c.pushes = append(make([]byte, 0, size+size/8), c.pushes...)
			}
			return nil
		}
		kind, body := kindAndBody(c.pushes[grpcHeadSize:size])
		if string(kind) != "SetupAckRequest" {
			if c.onPush != nil {
				c.onPush(kind, body)
			}
			ack := payload(strings.TrimSuffix(string(kind), "Request")+"Response",
				`{"resultCode":200,"errorCode":0,"success":true,"requestId":"`+requestID(body)+`"}`)
			if err := c.h2.more(c.stream, ack); err != nil {
				return err
			}
		}
		c.pushes = append(c.pushes[:0], c.pushes[size:]...)
	}
	return nil
}

// requestID looks at the end of a large push first, to avoid a search through its instances.
func requestID(body []byte) string {
	const tail = 256
	name := []byte(`"requestId":"`)
	if len(body) > tail && bytes.Contains(body[len(body)-tail:], name) {
		body = body[len(body)-tail:]
	}
	_, rest, _ := bytes.Cut(body, name)
	id, _, _ := bytes.Cut(rest, []byte(`"`))
	return string(id)
}

func (c *nacosConn) close() { c.h2.conn.Close() }
