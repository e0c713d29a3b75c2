package testhook

// Step is a part of a server's start or shutdown.
type Step string

// The steps, in the order in which they are made.
const (
	StepRecover  Step = "recover"  // open and read the store; then bind the port
	StepLoad     Step = "load"     // give the newest snapshot to the state machine
	StepListen   Step = "listen"   // prepare to serve the port
	StepElect    Step = "elect"    // let the node take part
	StepRefuse   Step = "refuse"   // refuse new requests, and cancel streams
	StepStepDown Step = "stepDown" // hand over leadership
	StepDrain    Step = "drain"    // wait for handlers and listeners; close the port
	StepFlush    Step = "flush"    // wait for the disk and the state machine
	StepClose    Step = "close"    // close the store
)
