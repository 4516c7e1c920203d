// What a manifest says of a node's life: how many there are, what is written and run before the
// first start, which programs run, and how to tell that the node is ready or leads.
#pragma once

#include "harness/plan/manifest.hpp"
#include "harness/plan/toml_reader.hpp"

namespace faultrig {

// Reads the files and processes of [node]. Throw UsageError, with its place.
void read_processes(const TomlTable& node, TargetManifest& manifest);
void read_files(const TomlTable& node, TargetManifest& manifest);
// Reads nodes, packages, [setup], [ready], [roles], [logs] and [client].
void read_life(const TomlTable& root, TargetManifest& manifest);
// `node.units`, after the node's commands; and, after all else, what does not go with them.
void read_units(const Options& node, TargetManifest& manifest);
void refuse_beside_units(const Options& node, const TargetManifest& manifest);

}  // namespace faultrig
