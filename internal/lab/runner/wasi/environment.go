package wasi

// arguments is the command line of every process.
var arguments = []string{"program"}

func (p *process) argsSizesGet(args []uint64) uint64    { return p.stringSizes(arguments, args) }
func (p *process) argsGet(args []uint64) uint64         { return p.copyStrings(arguments, args) }
func (p *process) environSizesGet(args []uint64) uint64 { return p.stringSizes(p.env, args) }
func (p *process) environGet(args []uint64) uint64      { return p.copyStrings(p.env, args) }

// stringSizes stores the number of strings at the address args[0], and the size of the buffer that
// copyStrings needs at args[1].
func (p *process) stringSizes(list []string, args []uint64) uint64 {
	size := 0
	for _, s := range list {
		size += len(s) + 1
	}
	p.memory.setUint32(args[0], len(list))
	p.memory.setUint32(args[1], size)
	return 0
}

// copyStrings stores zero-terminated strings in the buffer at args[1], and their addresses in the
// array at args[0].
func (p *process) copyStrings(list []string, args []uint64) uint64 {
	address := uint64(uint32(args[1]))
	for i, s := range list {
		p.memory.setUint32(args[0]+4*uint64(i), int(address))
		address += uint64(copy(p.memory.slice(address, uint64(len(s)+1)), s+"\x00"))
	}
	return 0
}
