package loop

// diskWorker runs disk jobs such as snapshot I/O sequentially, so that they do not block the node
// loop.
type diskWorker struct {
	jobs chan func()
	done chan struct{}
}

func newDiskWorker() *diskWorker {
	d := &diskWorker{jobs: make(chan func(), 64), done: make(chan struct{})}
	go func() {
		defer close(d.done)
		for job := range d.jobs {
			job()
		}
	}()
	return d
}

// submit queues a job. It returns false if the queue is full.
func (d *diskWorker) submit(job func()) bool {
	select {
	case d.jobs <- job:
		return true
	default:
		return false
	}
}

// close waits until all queued jobs are done. No job may be queued after it.
func (d *diskWorker) close() {
	close(d.jobs)
	<-d.done
}
