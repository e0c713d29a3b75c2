package tcpdial

import (
	"net"
	"unsafe"

	"golang.org/x/sys/windows"
)

// These values are from mstcpip.h. Package windows does not define them.
const (
	sioTCPInitialRTO     = windows.IOC_IN | windows.IOC_VENDOR | 17
	unspecifiedRTT       = 0xffff
	noSYNRetransmissions = 0xfe
)

// minBuild is the first build of Windows that knows noSYNRetransmissions.
const minBuild = 16299

// initialRTOParameters is TCP_INITIAL_RTO_PARAMETERS.
type initialRTOParameters struct {
	rtt                   uint16
	maxSYNRetransmissions uint8
}

func forSystem(d *net.Dialer) Func {
	return quickThenPlain(d, limitSYNRetransmissions, windows.WSAETIMEDOUT)
}

// limitSYNRetransmissions does to any socket what package net does to a socket for loopback.
func limitSYNRetransmissions(fd uintptr) {
	parameters := initialRTOParameters{unspecifiedRTT, noSYNRetransmissions}
	if windows.RtlGetVersion().BuildNumber < minBuild {
		parameters.maxSYNRetransmissions = 1 // 0 would select the default
	}

	// If the call fails, the dial still works, and only a refusal is slow.
	var returned uint32
	_ = windows.WSAIoctl(windows.Handle(fd), sioTCPInitialRTO, (*byte)(unsafe.Pointer(&parameters)),
		uint32(unsafe.Sizeof(parameters)), nil, 0, &returned, nil, 0)
}
