package main

import (
	"bytes"
	"fmt"
	"strconv"
	"time"
)

// What is asked on the port of Conflux and MemQuorum.

const users = 1000

func userOf(key int) string { return "user" + strconv.Itoa(key%users) }

func memoryPath(key int) string {
	return "/api/v1/memory/users/" + userOf(key) + "/keys/" + dataID(key)
}

func jsonRequest(method, path, body string) []byte {
	return []byte(fmt.Sprintf("%s %s HTTP/1.1\r\nHost: 127.0.0.1\r\nUser-Agent: loadgen\r\n"+
		"Content-Type: application/json\r\nContent-Length: %d\r\n\r\n%s", method, path, len(body), body))
}

// confluxPublish makes a version and releases it, and the config if it is not there.
func confluxPublish(name, content string) []byte {
	return jsonRequest("PUT", "/api/v1/tenants/bench/apps/app/envs/prod/configs/"+name,
		`{"format":"properties","content":"v=`+content+`"}`)
}

// awaitEvent reads server-sent events up to the next one of that name.
func awaitEvent(client *httpClient, name string) error {
	wanted := []byte("event: " + name + "\n")
	for {
		line, err := client.reader.ReadSlice('\n')
		if err != nil || bytes.Equal(line, wanted) {
			return err
		}
	}
}

func openWatch(address string) (*httpClient, error) {
	client, err := dialHTTP(address)
	if err != nil {
		return nil, err
	}
	client.conn.SetDeadline(time.Now().Add(httpTimeout))
	if _, err = client.conn.Write(httpRequest("GET", "/api/v1/watch?key=bench/app/prod/watched", "", "")); err == nil {
		err = awaitEvent(client, "subscribed")
	}
	client.conn.SetDeadline(time.Time{})
	return client, err
}

// confluxWatch has o.conns clients watch one config, publishes it again and again, and
// measures from the sending of each publish until each client was notified.
func confluxWatch(o options) (result, error) {
	start := time.Now()
	publisher, err := dialHTTP(o.http)
	if err != nil {
		return result{}, err
	}
	publish := func(round int) error {
		status, body, err := publisher.do(confluxPublish("watched", fmt.Sprint(start.UnixNano(), "-", round)))
		if err == nil && status/100 != 2 {
			err = fmt.Errorf("publish: %d %.200s", status, body)
		}
		return err
	}
	if err := publish(0); err != nil {
		return result{}, err
	}
	arrivals := make(chan time.Time, o.conns)
	for i := 0; i < o.conns; i++ {
		client, err := openWatch(o.http)
		if err != nil {
			return result{}, fmt.Errorf("watcher %d: %w", i, err)
		}
		defer client.conn.Close()
		go func() {
			for awaitEvent(client, "change") == nil {
				arrivals <- time.Now()
			}
		}()
	}
	t := &tally{}
	for round := 1; round <= fanoutRounds; round++ {
		time.Sleep(100 * time.Millisecond) // for what is left of the round before
		sent, late := time.Now(), time.After(fanoutDeadline)
		if err := publish(round); err != nil {
			return result{}, err
		}
		for woken := 0; woken < o.conns; woken++ {
			select {
			case arrival := <-arrivals:
				t.latency.add(arrival.Sub(sent))
			case <-late:
				return result{}, fmt.Errorf("%d of %d watchers were notified", woken, o.conns)
			}
		}
	}
	return summarize(o, []*tally{t}, time.Since(start)), nil
}
