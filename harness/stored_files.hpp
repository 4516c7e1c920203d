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

// A note in a node's folder, which names a file that was in the node's /tmp when it was killed.
inline constexpr const char* discarded_file_note = "discarded-file.txt";

// Reads an optional JSON file of a run or a suite. Returns nil if it is missing or damaged. Throws
// EnvironmentError if it exists and cannot be read.
Value read_optional_json(const std::filesystem::path& file);

// Calls `take` for each line of JSON. Skips other lines, such as one truncated by a kill.
void for_each_json_line(std::string_view text, const std::function<void(const Value&)>& take);

// The format versions of the files in a run folder. A version is raised only if older readers would
// misread the file, so not for new fields. That of histories is in checkers/history/jsonl.hpp.
//
// The version is stored under "format": in the first event of history.jsonl, and in every line of
// faults.jsonl. plan.toml has it in a comment, because the first release rejects unknown keys. A
// file without a version comes from that release, and has format 1.
inline constexpr std::int64_t faults_format = 1;
inline constexpr std::int64_t run_format = 1;
inline constexpr std::int64_t verdict_format = 1;
inline constexpr std::int64_t plan_format = 1;

// Throws UsageError if `stored`, the content of `file`, has a newer format than `known`.
void reject_newer_format(const Value& stored, std::int64_t known, const std::string& file);

// Returns the comment line that starts a stored plan and gives its format, with the newline.
std::string plan_headline();
// Throws UsageError if the comments at the start of a plan name a newer format.
void refuse_newer_plan(std::string_view toml, const std::string& file);

// Returns whether the folder contains stored runs, as shown by a `latest` link to a run folder in
// it. Code that packs or copies a user's files uses this to skip them.
bool holds_runs(const std::filesystem::path& folder);

}  // namespace faultrig
