package main

import (
	"bufio"
	"encoding/json"
	"os"
	"sync"
	"sync/atomic"
	"time"
)

// values are the named numbers that a scenario reports.
type values map[string]float64

var driverInput = bufio.NewReader(os.Stdin)

// report ends a stage of a scenario by printing its result as one line.
func report(stage any) {
	json.NewEncoder(os.Stdout).Encode(stage)
}

// proceed waits until the driver asks for the next stage. It returns false if there is none.
func proceed() bool {
	_, err := driverInput.ReadString('\n')
	return err == nil
}

func unixSeconds(at time.Time) float64 { return float64(at.UnixNano()) / 1e9 }

// within polls until the condition holds, and returns false if that takes longer than the limit.
func within(limit time.Duration, condition func() bool) bool {
	for start := time.Now(); !condition(); time.Sleep(10 * time.Millisecond) {
		if time.Since(start) > limit {
			return false
		}
	}
	return true
}

// inParallel calls work for 0 to n-1 on that many goroutines, and stops at the first error.
func inParallel(n, goroutines int, work func(i int) error) error {
	var next atomic.Int64
	var failure atomic.Pointer[error]
	var workers sync.WaitGroup
	for range goroutines {
		workers.Go(func() {
			for i := int(next.Add(1) - 1); i < n && failure.Load() == nil; i = int(next.Add(1) - 1) {
				if err := work(i); err != nil {
					failure.CompareAndSwap(nil, &err)
				}
			}
		})
	}
	workers.Wait()
	if err := failure.Load(); err != nil {
		return *err
	}
	return nil
}
