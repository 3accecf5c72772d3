package main

import (
	"fmt"
	"path/filepath"
	"reflect"
	"runtime"
	"time"
)

// Less than the harness waits for an answer, so that a failure has its line.
const maxWait = 30 * time.Second

// fail names the line that called its caller.
func fail(what any) {
	_, file, line, _ := runtime.Caller(2)
	panic(fmt.Sprintf("%s:%d: %v", filepath.Base(file), line, what))
}

func ok(err error) {
	if err != nil {
		fail(err)
	}
}

func must[T any](value T, err error) T {
	if err != nil {
		fail(err)
	}
	return value
}

func first[T, M any](value T, _ M, err error) T {
	if err != nil {
		fail(err)
	}
	return value
}

func equal[T any](got, expected T) {
	if !reflect.DeepEqual(got, expected) {
		fail(fmt.Sprintf("expected %+v, got %+v", expected, got))
	}
}

func eventually(holds func() bool) {
	for end := time.Now().Add(maxWait); !holds(); time.Sleep(50 * time.Millisecond) {
		if time.Now().After(end) {
			fail("did not come true")
		}
	}
}

func next[T any](from <-chan T) (value T) {
	select {
	case value = <-from:
	case <-time.After(maxWait):
		fail("nothing came")
	}
	return value
}
