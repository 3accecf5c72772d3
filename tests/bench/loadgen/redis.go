package main

import (
	"bufio"
	"bytes"
	"fmt"
	"net"
	"strconv"
)

// redisCaller is httpCaller for Redis: one command at a time, made beforehand.
type redisCaller struct {
	work   *httpWork
	conn   net.Conn
	reader *bufio.Reader
	buffer []byte
}

func redisCommand(words ...string) []byte {
	command := []byte("*" + strconv.Itoa(len(words)) + "\r\n")
	for _, word := range words {
		command = append(command, "$"+strconv.Itoa(len(word))+"\r\n"+word+"\r\n"...)
	}
	return command
}

func redisWorkOf(o options) *httpWork {
	name := func(key int) string { return "user:" + userOf(key) + ":" + dataID(key) }
	if o.work == "redis-get" {
		return prepare(o.keys, "$"+strconv.Itoa(o.value)+"\r\n", func(key int) []byte {
			return redisCommand("GET", name(key))
		})
	}
	return prepare(o.keys, "+OK", func(key int) []byte {
		return redisCommand("SET", name(key), value(o.value))
	})
}

func (r *redisCaller) call(key int, number uint64) (int, error) {
	if _, err := r.conn.Write(r.work.request(key, number, &r.buffer)); err != nil {
		return 0, err
	}
	line, err := r.reader.ReadSlice('\n')
	if err != nil {
		return 0, err
	}
	if !bytes.HasPrefix(line, r.work.want) {
		return 0, fmt.Errorf("%.200s", line)
	}
	if line[0] == '$' { // values have no line breaks
		line, err = r.reader.ReadSlice('\n')
	}
	return len(line), err
}

func (r *redisCaller) close() { r.conn.Close() }

func redisLoad(o options) (result, error) {
	work := redisWorkOf(o)
	var callers []caller
	defer func() { closeAll(callers) }()
	for len(callers) < o.conns {
		conn, err := dialTCP(o.http)
		if err != nil {
			return result{}, err
		}
		callers = append(callers, &redisCaller{work: work, conn: conn, reader: bufio.NewReaderSize(conn, 8192)})
	}
	if o.count > 0 {
		return countedLoop(o, callers, 0, o.count, o.keys), nil
	}
	return closedLoop(o, callers, o.keys), nil
}
