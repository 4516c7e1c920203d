// Recognizes mistakes in a lab that would otherwise give or cost a student points.
#pragma once

#include <string>

#include "campaign/grade/lab.hpp"

namespace faultrig {

// Each returns a sentence for the course staff, or "" if the lab does not have that mistake.

// The item cannot test its guarantee.
std::string why_item_tests_nothing(const LabItem& item);
// The item aims faults at a leader that the lab does not identify.
std::string why_leader_is_missed(const Lab& lab, const LabItem& item);
// `error` is that of a program that did not start, and a command misspells the file to hand in.
std::string why_command_is_wrong(const Lab& lab, const std::string& error);

}  // namespace faultrig
