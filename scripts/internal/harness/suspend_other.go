//go:build !unix

package harness

import "errors"

// Suspend is not supported on this platform.
func (p *Process) Suspend() error { return errors.ErrUnsupported }

// Resume is not supported on this platform.
func (p *Process) Resume() error { return errors.ErrUnsupported }
