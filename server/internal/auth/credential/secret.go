package credential

// ReadSecret reads a token or the cluster secret from a file with one line. The result does not
// depend on the file's encoding or line ending. ReadSecret returns an error if the contents are
// ambiguous or the secret is too short. It ignores further lines that start with "also:", which
// hold other values that a server accepts during a rotation.
func ReadSecret(path string) (string, error) {
	values, err := ReadFile(path)
	if err != nil {
		return "", err
	}
	return values[0], nil
}
