// Reads the parts of a manifest that describe a node's life cycle, its operations and its
// Kubernetes pods.
#pragma once

#include "harness/plan/manifest.hpp"
#include "harness/plan/toml_reader.hpp"

namespace faultrig {

// What a manifest says of a node's life: how many there are, what is written and run before the
// first start, which programs run, and how to tell that the node is ready or leads.

// Reads the files and processes of [node]. Throw UsageError, with its place.
void read_processes(const TomlTable& node, TargetManifest& manifest);
void read_files(const TomlTable& node, TargetManifest& manifest);
// Reads nodes, packages, [setup], [ready], [roles], [logs] and [client].
void read_life(const TomlTable& root, TargetManifest& manifest);
// `node.units`, after the node's commands; and, after all else, what does not go with them.
void read_units(const Options& node, TargetManifest& manifest);
void refuse_beside_units(const Options& node, const TargetManifest& manifest);

// What a manifest declares about operating its system: the values that its options may take, a
// second build, and the actions of an operator.
//
//   [vary]        snapshot_entries = { min = 8, max = 8192 }   mode = ["fast", "safe"]
//   [upgrade]     server = "{manifest}/v2/server"   (the options of an upgraded node)
//   [[operator]]  name = "step-down"   on = "leader" or "any"   command = [...] or request = {...}

// Requires that the rest of the manifest has been read. Throws UsageError, with its location.
void read_operations(const TomlTable& root, TargetManifest& manifest);

// A manifest with a [kubernetes] table describes pods that are running already. The backend reads
// the table itself (live/kubernetes/kubernetes_options.hpp).

struct TomlTable;

// Call this before the node is read. Throws UsageError for keys that would set up or start a node.
void read_pods(const TomlTable& root, TargetManifest& manifest);

bool describes_pods(const TargetManifest& manifest);

}  // namespace faultrig
