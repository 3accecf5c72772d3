package main

import (
	"net"
	"strings"
	"syscall"
	"time"
)

// The driver redirects only those connections to a relay that come from another address.
var relaySource = net.IPv4(127, 0, 0, 254)

// delayConnections opens a relay to each address of -http, and reports their ports. The relays
// hold data back for -seconds in each direction, because not every kernel has netem.
func delayConnections(o options) (result, error) {
	ports := values{}
	for target := range strings.SplitSeq(o.http, ",") {
		listener, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			return result{}, err
		}
		ports[target] = float64(listener.Addr().(*net.TCPAddr).Port)
		go relayTo(target, listener, o.duration())
	}
	for report(ports); proceed(); {
		report(ports)
	}
	return result{Work: o.work}, nil
}

func relayTo(target string, listener net.Listener, delay time.Duration) {
	dialer := net.Dialer{LocalAddr: &net.TCPAddr{IP: relaySource}, Timeout: httpTimeout}
	for {
		near, err := listener.Accept()
		if err != nil {
			return
		}
		far, err := dialer.Dial("tcp", target)
		if err != nil {
			near.Close()
			continue
		}
		go copyLater(near, far, delay)
		go copyLater(far, near, delay)
	}
}

func copyLater(from, to net.Conn, delay time.Duration) {
	type packet struct {
		bytes []byte
		due   time.Time
	}
	packets := make(chan packet, 1024)
	go func() {
		defer to.Close()
		for next := range packets {
			// Go's own timers round short waits up to a millisecond.
			for wait := time.Until(next.due); wait > 0; wait = time.Until(next.due) {
				left := syscall.NsecToTimespec(int64(wait))
				syscall.Nanosleep(&left, nil)
			}
			if _, err := to.Write(next.bytes); err != nil {
				from.Close()
			}
		}
	}()
	defer close(packets)
	buffer := make([]byte, 64<<10)
	for {
		size, err := from.Read(buffer)
		if err != nil {
			return
		}
		packets <- packet{append([]byte(nil), buffer[:size]...), time.Now().Add(delay)}
	}
}
