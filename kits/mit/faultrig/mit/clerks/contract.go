package clerks

// One clerk goes through every case of the handout, on keys that no other clerk uses.

import (
	"lab/faultrig/mit/host"
	"lab/faultrig/mit/labrpc"
)

// They are in the same shard in the years up to 2024.
const contractKey, unwrittenKey = "0-contract", "0-Contract"

func (clerk Retrying) checkContract() {
	holds := func(key, expected, after string) bool {
		value := clerk.Get(key)
		if value != expected {
			host.BreakContract("after %s, Get(%q) returned %q instead of %q", after, key, value, expected)
		}
		return value == expected
	}
	if !holds(contractKey, "", "no write") {
		return
	}
	for _, step := range []struct {
		appends                bool
		value, expected, after string
	}{
		{true, "a", "a", "an Append to a missing key"},
		{true, "a", "aa", "a second Append of the same value"},
		{false, "b c", "b c", "a Put to an existing key"},
		{true, "", "b c", "an Append of the empty string"},
		{false, "", "", "a Put of the empty string"},
		{true, "d", "d", "an Append to an empty value"},
	} {
		clerk.Write(contractKey, step.value, step.appends)
		if !holds(contractKey, step.expected, step.after) {
			return
		}
	}
	holds(unwrittenKey, "", "writes to another key")
}

func (v Versioned[Version, Err]) checkContract() {
	var stored string
	var current Version // 0 while the key is missing
	holds := func(key, value string, version Version, after string) bool {
		got, gotVersion, err := v.Clerk.Get(key)
		switch {
		case err != "OK" && err != "ErrNoKey" && !host.IsSingleServer: // the service gave up
		case version == 0 && err != "ErrNoKey":
			host.BreakContract("after %s, Get(%q) returned %s instead of ErrNoKey", after, key, err)
		case version != 0 && (err != "OK" || got != value || gotVersion != version):
			host.BreakContract("after %s, Get(%q) returned (%q, %d, %s) instead of (%q, %d, OK)",
				after, key, got, gotVersion, err, value, version)
		default:
			return true
		}
		return false
	}
	if !holds(contractKey, "", 0, "no Put") {
		return
	}
	for _, step := range []struct {
		value    string
		version  Version
		expected Err
		what     string
	}{
		{"a", 1, "ErrNoKey", "a Put with version 1 to a missing key"},
		{"b", 0, "OK", "a Put with version 0 to a missing key"},
		{"c", 2, "ErrVersion", "a Put with a future version"},
		{"d", 0, "ErrVersion", "a Put with version 0 to an existing key"},
		{"b", 1, "OK", "a Put of the same value with the current version"},
		{"e", 1, "ErrVersion", "a Put with an old version"},
		{"", 2, "OK", "a Put of the empty string with the current version"},
	} {
		failedCalls := labrpc.FailedCalls
		err := v.Clerk.Put(contractKey, step.value, step.version)
		// A clerk that has sent its Put twice, or to several servers, may not know the outcome.
		isExact := host.IsSingleServer && labrpc.FailedCalls == failedCalls
		isRefusal := err == "ErrVersion" || err == "ErrNoKey"
		if err != step.expected && (isExact || err == "OK" || isRefusal && step.expected == "OK") {
			host.BreakContract("%s returned %s instead of %s", step.what, err, step.expected)
			return
		}
		if err != "OK" && step.expected == "OK" {
			return // it may still take effect
		}
		if err == "OK" {
			stored, current = step.value, current+1
		}
		if !holds(contractKey, stored, current, step.what) {
			return
		}
	}
	holds(unwrittenKey, "", 0, "Puts to another key")
}
