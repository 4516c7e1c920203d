package main

import (
	"fmt"
	"reflect"

	"lab/faultrig/mit/host"
	shardctrler "lab/shardctrler"
)

// controllerContract checks the handout's rules for Join, Leave, Move and Query. Nobody else changes
// the configuration.
type controllerContract struct {
	clerk     *shardctrler.Clerk
	isChecked bool // until the first violation
	previous  shardctrler.Config
	groups    map[int][]string
}

func (c *controllerContract) expect(holds bool, format string, values ...any) {
	if c.isChecked && !holds {
		host.BreakContract(format, values...)
		c.isChecked = false
	}
}

func (c *controllerContract) checkAfter(change host.Change) {
	if !c.isChecked {
		return
	}
	if c.groups == nil {
		c.groups = map[int][]string{}
	}
	call := fmt.Sprintf("Leave of group %d", change.Group)
	if delete(c.groups, change.Group); change.Joins {
		call = fmt.Sprintf("Join of group %d", change.Group)
		c.groups[change.Group] = host.Names(change.Group, host.Replicas())
	}
	before, now := c.previous, c.advance(call)
	counts := map[int]int{}
	for shard, group := range now.Shards {
		counts[group]++
		c.expect(c.groups[group] != nil, "after the %s, shard %d belongs to the absent group %d", call, shard, group)
		isNeeded := group == before.Shards[shard] || group == change.Group || before.Shards[shard] == change.Group
		c.expect(isNeeded, "the %s moved more shards than necessary, from %v to %v", call, before.Shards, now.Shards)
	}
	for one := range c.groups {
		for other := range c.groups {
			c.expect(counts[one] <= counts[other]+1, "after the %s, the shards are not balanced: %v", call, now.Shards)
		}
	}
	if len(c.groups) == host.Groups {
		c.checkQueries(before)
		c.checkMove()
	}
}

// advance returns the configuration that a call has made.
func (c *controllerContract) advance(call string) shardctrler.Config {
	now := c.clerk.Query(-1)
	c.expect(now.Num > c.previous.Num, "after the %s, Query(-1) returned configuration %d again", call, now.Num)
	c.expect(reflect.DeepEqual(now.Groups, c.groups), "after the %s, the groups are %v instead of %v", call, now.Groups, c.groups)
	c.previous = now
	return now
}

func (c *controllerContract) checkQueries(older shardctrler.Config) {
	for _, query := range []struct {
		number   int
		expected shardctrler.Config
	}{{0, shardctrler.Config{}}, {older.Num, older}, {c.previous.Num + 100, c.previous}} {
		got, expected := c.clerk.Query(query.number), query.expected
		isSame := got.Num == expected.Num && got.Shards == expected.Shards && len(got.Groups) == len(expected.Groups)
		c.expect(isSame, "Query(%d) returned %v instead of %v", query.number, got, expected)
	}
}

// checkMove moves the first shard to another group and back, so the balance stays.
func (c *controllerContract) checkMove() {
	mover, hasMove := any(c.clerk).(interface{ Move(shard, group int) })
	owner := c.previous.Shards[0]
	for _, group := range []int{owner%host.Groups + 1, owner} {
		if !hasMove || !c.isChecked {
			return
		}
		expected := c.previous.Shards
		expected[0] = group
		mover.Move(0, group)
		call := fmt.Sprintf("Move of shard 0 to group %d", group)
		now := c.advance(call)
		c.expect(now.Shards == expected, "after the %s, the shards are %v instead of %v", call, now.Shards, expected)
	}
}
