package main

import (
	"fmt"
	"strconv"
	"strings"
	"syscall"
	"time"
	"unsafe"
)

const (
	// A server has settled once it uses less than a tenth of this period.
	settlePeriod = 30 * time.Millisecond
	settleWithin = 2 * time.Second
)

// cpuOf returns the CPU time of a process on this machine, including its finished threads.
func cpuOf(pid int) (time.Duration, error) {
	clock := ^pid<<3 | 2 // This is the value of clock_getcpuclockid(3) on Linux.
	var used syscall.Timespec
	_, _, errno := syscall.Syscall(syscall.SYS_CLOCK_GETTIME, uintptr(clock), uintptr(unsafe.Pointer(&used)), 0)
	if errno != 0 {
		return 0, fmt.Errorf("cannot read the CPU time of process %d: %w", pid, errno)
	}
	return time.Duration(used.Nano()), nil
}

// serverCPU sums the CPU time of the processes that -pid names.
func serverCPU(o options) (sum time.Duration, err error) {
	if o.pid == "" {
		return 0, nil
	}
	for word := range strings.SplitSeq(o.pid, ",") {
		pid, err := strconv.Atoi(word)
		if err != nil {
			return 0, fmt.Errorf("invalid -pid: %w", err)
		}
		used, err := cpuOf(pid)
		if err != nil {
			return 0, err
		}
		sum += used
	}
	return sum, nil
}

// settledCPU is serverCPU after the server has finished its pending work, or after settleWithin.
func settledCPU(o options) (time.Duration, error) {
	used, err := serverCPU(o)
	for start := time.Now(); o.pid != "" && err == nil && time.Since(start) < settleWithin; {
		before := used
		time.Sleep(settlePeriod)
		if used, err = serverCPU(o); used-before < settlePeriod/10 {
			break
		}
	}
	return used, err
}

// withCPU runs a load and adds the server's CPU time per request, including deferred work.
func withCPU(o options, load func() result) (result, error) {
	before, err := settledCPU(o)
	if err != nil {
		return result{}, err
	}
	r := load()
	after, err := settledCPU(o)
	if r.Done > 0 {
		r.CPUUs = float64(after-before) / 1e3 / float64(r.Done)
	}
	return r, err
}
