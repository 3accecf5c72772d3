package main

import (
	"encoding/json"
	"fmt"
	"net/url"
	"strings"
	"time"
)

// Requests to Apollo's API. The driver has made the application.

const apolloNamespace = "/openapi/v1/envs/DEV/apps/bench/clusters/default/namespaces/application"

// apolloRead is the first read of the instance with that number.
func apolloRead(key int) []byte {
	return httpRequest("GET", fmt.Sprintf("/configs/bench/default/application?ip=10.0.%d.%d", key/256, key%256), "", "")
}

func apolloPoll(known int64) []byte {
	names := fmt.Sprintf(`[{"namespaceName":"application","notificationId":%d}]`, known)
	return httpRequest("GET", "/notifications/v2?appId=bench&cluster=default&notifications="+url.QueryEscape(names), "", "")
}

func apolloWrite(method, path, token, body string) []byte {
	return []byte(fmt.Sprintf("%s %s%s HTTP/1.1\r\nHost: 127.0.0.1\r\nAuthorization: %s\r\n"+
		"Content-Type: application/json\r\nContent-Length: %d\r\n\r\n%s", method, apolloNamespace, path, token, len(body), body))
}

func apolloRelease(token string) []byte {
	return apolloWrite("POST", "/releases", token, `{"releaseTitle":"bench","releasedBy":"apollo"}`)
}

func apolloItem(token string, number uint64) []byte {
	return apolloWrite("PUT", "/items/key.0", token,
		fmt.Sprintf(`{"key":"key.0","value":"%d","dataChangeLastModifiedBy":"apollo"}`, number))
}

type notification struct {
	at  time.Time
	id  int64
	err error
}

func awaitNotification(client *httpClient) notification {
	status, body, err := client.read()
	got := notification{at: time.Now(), err: err}
	var changes []struct{ NotificationID int64 }
	if err == nil && (status != 200 || json.Unmarshal(body, &changes) != nil || len(changes) != 1) {
		got.err = fmt.Errorf("poll: %d %.200s", status, body)
	} else if err == nil {
		got.id = changes[0].NotificationID
	}
	return got
}

// apolloPolls holds o.conns polls at the last address; with o.held the driver looks at the
// server then. It releases at the first address, again and again, and measures from the
// sending of each release until each poll is answered.
func apolloPolls(o options) (result, error) {
	start := time.Now()
	addresses := strings.Split(o.http, ",")
	clients := make([]*httpClient, o.conns)
	for i := range clients {
		client, err := dialHTTP(addresses[len(addresses)-1])
		if err != nil {
			return result{}, fmt.Errorf("connection %d: %w", i, err)
		}
		defer client.conn.Close()
		clients[i] = client
	}
	publisher, err := dialHTTP(addresses[0])
	if err != nil {
		return result{}, err
	}
	answers := make(chan notification, o.conns)
	poll := func(client *httpClient, request []byte) {
		client.conn.SetDeadline(time.Now().Add(time.Minute))
		client.conn.Write(request) // if that fails, so does the read
		go func() { answers <- awaitNotification(client) }()
	}
	poll(clients[0], apolloPoll(-1))
	last := <-answers
	t := &tally{}
	for round := 1; round <= fanoutRounds && last.err == nil; round++ {
		request := apolloPoll(last.id)
		for _, client := range clients {
			poll(client, request)
		}
		if o.held && round == 1 {
			untilTold(o.conns)
		}
		time.Sleep(100*time.Millisecond + time.Duration(o.conns)*100*time.Microsecond) // until all are held
		if len(answers) > 0 {
			return result{}, fmt.Errorf("%d polls were not held: %v", len(answers), (<-answers).err)
		}
		sent := time.Now()
		if status, body, err := publisher.do(apolloRelease(o.password)); err != nil || status != 200 {
			return result{}, fmt.Errorf("release: %d %.200s %v", status, body, err)
		}
		for n := 0; n < o.conns && last.err == nil; n++ {
			last = <-answers
			t.latency.add(last.at.Sub(sent))
		}
	}
	return summarize(o, []*tally{t}, time.Since(start)), last.err
}
