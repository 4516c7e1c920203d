// Rules out that an anomaly comes from how the manifest declares its services.
#pragma once

#include <string>

#include "experiment/checked_run.hpp"
#include "harness/plan/manifest.hpp"

namespace faultrig {

// Makes an invalid run unknown if one of these explains it: a job that ran under load, a worker
// that was not started, lacks a setting or exits on purpose, or a setup that wrote to a temporary
// folder.
void doubt_service_mistakes(JudgedRun& run, const TargetManifest& manifest);

// Names the services that a compose file does not start, if no response showed any update.
void warn_of_unstarted_services(JudgedRun& run, const TargetManifest& manifest);

// Names the services that use the address of a recipe's service without depending on it.
void warn_of_missing_dependencies(JudgedRun& run, const TargetManifest& manifest);

// Returns whether a crash's message and top frame say that the program lacks an environment
// variable, a module or a library.
bool names_missing_variable_or_module(const std::string& report);

}  // namespace faultrig
