package main

// This file parses the text of a settings file.

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"strings"

	"go.yaml.in/yaml/v4"
)

// parseSettings returns the settings in the text of the file at path.
func parseSettings(path string, text []byte) (map[string]setting, error) {
	if err := checkSpaces(path, text); err != nil {
		return nil, err
	}

	// The defaults of v3 print errors as "line 2: ...", without the names of the parser's stages.
	loader, err := yaml.NewLoader(bytes.NewReader(text), yaml.WithV3Defaults())
	if err != nil {
		return nil, err
	}

	// Empty documents may come before or after the one with the settings.
	var settings map[string]setting
	for {
		var document yaml.Node
		err := loader.Load(&document)
		if errors.Is(err, io.EOF) {
			return settings, nil
		}
		if err != nil {
			return nil, settingsSyntaxError(path, err)
		}

		var values map[string]setting
		err = document.Load(&values)
		switch isEmpty := err == nil && len(values) == 0; {
		case isEmpty:
		case settings != nil:
			return nil, fmt.Errorf("--config %s: line %d starts a second YAML document, but a "+
				"settings file has only one: remove the --- or ... between them, or split the file",
				path, document.Line)
		case err != nil:
			return nil, settingsSyntaxError(path, err)
		default:
			settings = values
		}
	}
}

func settingsSyntaxError(path string, err error) error {
	return fmt.Errorf("--config %s: it must have lines such as 'log-level: debug': %w", path, err)
}

// UnmarshalYAML implements yaml.Unmarshaler. It keeps the text of each value, so that the flag
// decides what "no" or "007" means.
func (s *setting) UnmarshalYAML(node *yaml.Node) error {
	if node.Kind != yaml.SequenceNode {
		return node.Load((*string)(s))
	}

	// Loading the whole list into a []string would silently drop its empty items.
	items := make([]string, len(node.Content))
	for i, item := range node.Content {
		if err := item.Load(&items[i]); err != nil {
			return err
		}
	}
	*s = setting(strings.Join(items, itemSeparator))
	return nil
}
