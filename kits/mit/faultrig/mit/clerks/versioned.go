package clerks

import (
	"fmt"
	"strings"

	"lab/faultrig"
	"lab/faultrig/mit/host"
)

// VersionedClerk is the interface of 2025, with the submission's types for versions and errors.
type VersionedClerk[Version ~uint64, Err ~string] interface {
	Get(key string) (string, Version, Err)
	Put(key, value string, version Version) Err
}

// Versioned adapts a VersionedClerk. It writes by a Get and one Put with the version that it got.
// A stored value starts with the version that its Put must have given it, as in "3:41".
type Versioned[Version ~uint64, Err ~string] struct {
	Clerk VersionedClerk[Version, Err]
}

func (v Versioned[Version, Err]) get(key string) (string, Version, faultrig.Body) {
	stored, version, err := v.Clerk.Get(key)
	if err == "ErrNoKey" {
		return "", 0, nil
	}
	if err != "OK" {
		return "", 0, host.Error(host.Unavailable, "Get returned "+string(err))
	}
	expected, value, _ := strings.Cut(stored, ":")
	if expected != fmt.Sprint(uint64(version)) {
		host.Node.Log("wrong_version", faultrig.Body{"what": fmt.Sprintf(
			"Get(%q) returned version %d with the value %q, whose Put should have made version %s",
			key, uint64(version), stored, expected)})
	}
	return value, version, nil
}

func (v Versioned[Version, Err]) Read(key string) (string, faultrig.Body) {
	value, _, failure := v.get(key)
	return value, failure
}

func (v Versioned[Version, Err]) Write(key, value string, appends bool) faultrig.Body {
	old, version, failure := v.get(key)
	if failure != nil {
		return failure
	}
	if appends {
		value = old + value
	}
	switch err := v.Clerk.Put(key, fmt.Sprintf("%d:%s", uint64(version)+1, value), version); err {
	case "OK":
		return nil
	case "ErrVersion", "ErrNoKey": // the clerk guarantees that the Put had no effect
		return host.Error(host.Aborted, "Put returned "+string(err))
	default:
		return host.Error(host.Indefinite, "Put returned "+string(err))
	}
}
