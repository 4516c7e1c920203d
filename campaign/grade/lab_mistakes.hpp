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

// Whether any of the item's plans has faults.
bool injects_faults(const LabItem& item);

// Returns a note for the staff if a `works` item has random faults, which it may have inherited.
std::string why_item_is_too_hard(const LabItem& item);

// Whether the rule never applied because its event is a misspelling of one in the item's `logs`.
bool misspells_required_event(const LabItem& item, const std::string& untried_rule);

// Returns a note for the staff if this event of `logs` looks like a misspelling of one in the
// item's rules, and otherwise "".
std::string why_required_event_is_wrong(const LabItem& item, const std::string& event);

}  // namespace faultrig
