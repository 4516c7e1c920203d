// The files that runs store: their format numbers, how their JSON is read, and how a folder of runs
// is recognized.
#pragma once

#include <cstdint>
#include <filesystem>
#include <functional>
#include <string>
#include <string_view>

#include "checkers/history/value.hpp"

namespace faultrig {

// In a node's folder: the path of a file that its /tmp had when it was killed.
inline constexpr const char* discarded_file_note = "discarded-file.txt";

// What a run or a suite has left as JSON, for those who can do without it.

// Nil where there is no such file or it is damaged. EnvironmentError when it cannot be read.
Value stored_value(const std::filesystem::path& file);

// Skips the lines that are not JSON, such as the one that a killed process was writing.
void for_each_json_line(std::string_view text, const std::function<void(const Value&)>& take);

// The formats of what a run folder holds: a number for each kind of file, which grows when programs
// that read it would go wrong. New fields are no new format.
//
// The number stands under "format", in history.jsonl in the first event, in faults.jsonl in every
// line, in plan.toml in a comment, since the first release refuses keys that it does not know. What
// has no number was written by that release and is of format 1. That of histories is in
// checkers/history/jsonl.hpp.

inline constexpr std::int64_t faults_format = 1;
inline constexpr std::int64_t run_format = 1;
inline constexpr std::int64_t verdict_format = 1;
inline constexpr std::int64_t plan_format = 1;

// Throws UsageError where `stored`, the content of `file`, is of a newer format than `known`.
void refuse_newer(const Value& stored, std::int64_t known, const std::string& file);

// The first line of a plan that is stored, with its line end.
std::string plan_headline();
// Throws UsageError where the comments at the start of a plan name a newer format.
void refuse_newer_plan(std::string_view toml, const std::string& file);

// Whether a folder holds stored runs, for whoever packs or copies what lies beside it.

// It has the link `latest` to a run folder beside it, as every folder of runs has.
bool holds_runs(const std::filesystem::path& folder);

}  // namespace faultrig
