package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"sync/atomic"
	"time"
)

const (
	followedConfig = `"dataId":"followed","group":"DEFAULT_GROUP","tenant":""`
	followWithin   = 3 * time.Minute
)

// follower listens to one config like the Java SDK. A notification makes it repeat its listen
// request, and it reads the config only if the response names it.
type follower struct {
	conn   *nacosConn
	md5    string
	pushes chan time.Time
	// These are the number of contents that it has read, and the Unix nanoseconds of the last one.
	contents, notifiedAt, readAt atomic.Int64
}

func (f *follower) onPush(kind, _ []byte) {
	if bytes.HasPrefix(kind, []byte("ConfigChangeNotify")) {
		select {
		case f.pushes <- time.Now():
		default: // A check is already due.
		}
	}
}

func (f *follower) catchUp(notified time.Time) error {
	for {
		err := f.conn.requestWithRetries(payload("ConfigBatchListenRequest",
			`{"listen":true,"configListenContexts":[{`+followedConfig+`,"md5":"`+f.md5+`"}]}`))
		if err != nil || !bytes.Contains(f.conn.answer, []byte(`"followed"`)) {
			return err
		}
		if err = f.conn.requestWithRetries(payload("ConfigQueryRequest", "{"+followedConfig+"}")); err != nil {
			return err
		}
		var config struct{ MD5 string }
		_, body := kindAndBody(f.conn.answer[grpcHeadSize:])
		if err = json.Unmarshal(body, &config); err != nil {
			return err
		}
		if config.MD5 != f.md5 {
			f.md5 = config.MD5
			f.notifiedAt.Store(notified.UnixNano())
			f.readAt.Store(time.Now().UnixNano())
			f.contents.Add(1)
		}
	}
}

// followConfig connects o.conns followers, each with its own address. Every stage waits until all
// have read one more content, and reports when the last was notified and when the last had read it.
func followConfig(o options) (result, error) {
	followers := make([]follower, o.conns)
	var failure atomic.Pointer[error]
	err := inParallel(o.conns, 32, func(i int) (err error) {
		f := &followers[i]
		f.pushes = make(chan time.Time, 1)
		if f.conn, err = connectAs(clientIP(i), o.grpc, "config", f.onPush); err != nil {
			return fmt.Errorf("connection %d: %w", i, err)
		}
		f.conn.listen()
		if err = f.catchUp(time.Now()); err != nil {
			return err
		}
		go func() {
			for notified := range f.pushes {
				if err := f.catchUp(notified); err != nil {
					failure.Store(&err)
				}
			}
		}()
		return nil
	})
	if err != nil {
		return result{}, err
	}
	for stage := int64(1); stage == 1 || proceed(); stage++ {
		var done int
		var notified, read int64
		complete := within(followWithin, func() bool {
			for ; done < o.conns && followers[done].contents.Load() == stage; done++ {
				if at := followers[done].notifiedAt.Load(); at > notified {
					notified = at
				}
				if at := followers[done].readAt.Load(); at > read {
					read = at
				}
			}
			return done == o.conns || failure.Load() != nil
		})
		if err := failure.Load(); err != nil {
			return result{}, *err
		}
		if !complete {
			return result{}, fmt.Errorf("client %d has read %d contents instead of %d",
				done, followers[done].contents.Load(), stage)
		}
		report(values{"notified": float64(notified) / 1e9, "read": float64(read) / 1e9})
	}
	return result{}, nil
}
