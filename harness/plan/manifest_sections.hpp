// Reads the sections of a manifest that describe a node's life cycle, operator actions and
// Kubernetes pods. The readers throw UsageError with the location of a mistake.
#pragma once

#include "harness/plan/manifest.hpp"
#include "harness/plan/toml_reader.hpp"

namespace faultrig {

// Reads [[node.processes]] into the manifest, and makes the first one's command the node's command.
void read_processes(const TomlTable& node, TargetManifest& manifest);
// Reads [[node.files]] into the manifest, loading the text of each `from` file from disk.
void read_files(const TomlTable& node, TargetManifest& manifest);
// Reads a node's life cycle: `nodes`, `packages`, `keep_data`, and tables such as [programs],
// [setup], [ready], [bootstrap], [roles], [membership], [logs] and [client].
void read_life(const TomlTable& root, TargetManifest& manifest);
// Reads `node.units`. Call it after the node's commands have been read.
void read_units(const Options& node, TargetManifest& manifest);
// Throws UsageError if `node.units` is combined with a key that would set up, start or wipe a node.
// Call it last.
void refuse_beside_units(const Options& node, const TargetManifest& manifest);

// Reads how the system is operated: the values that its options may take, a second build, and the
// actions of an operator. The rest of the manifest must have been read.
//
//   [vary]        snapshot_entries = { min = 8, max = 8192 }   mode = ["fast", "safe"]
//   [upgrade]     server = "{manifest}/v2/server"   (the options of an upgraded node)
//   [[operator]]  name = "step-down"   on = "leader" or "any"   command = [...] or request = {...}
void read_operations(const TomlTable& root, TargetManifest& manifest);

struct TomlTable;

// Marks a manifest that has a [kubernetes] table as describing pods that are already running. The
// backend reads the table itself (live/kubernetes/kubernetes_options.hpp). Call this before the
// node is read. Throws UsageError for keys that would set up or start a node.
void read_pods(const TomlTable& root, TargetManifest& manifest);

// Returns whether the manifest's nodes are Kubernetes pods that are already running.
bool describes_pods(const TargetManifest& manifest);

}  // namespace faultrig
