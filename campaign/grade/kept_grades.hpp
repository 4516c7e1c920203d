// Caches grades, so that an interrupted grading can resume, and a change to a lab regrades only the
// items that it affects.
//
// An item's result depends only on its basis, which is the cache key: the submission, the grader,
// and the parts of lab.toml and of the item's scripts that can change a run. Titles, points, hints
// and mistakes are not part of it. Cost: reads every file of the submission once.
#pragma once

#include <cstdint>
#include <filesystem>
#include <string>
#include <string_view>

#include "campaign/grade/lab.hpp"
#include "reports/grade_results.hpp"

namespace faultrig {

// Returns the 64-bit FNV-1a hash of `text`. Pass an earlier result as `start` to continue it.
std::uint64_t digest_of(std::string_view text, std::uint64_t start = 0xcbf29ce484222325);

// Returns a digest of a submission's file names and contents, leaving out earlier results.
std::uint64_t submission_digest(const std::filesystem::path& work);

// Sets the cache key, `basis`, of every item. `work` is the digest of the submission.
void set_grade_cache_keys(Grade& grade, const Lab& lab, std::uint64_t work);

// Copies the results from `earlier` whose basis is unchanged, with the current points, titles and
// hints. An item that ran out of time before its last seed is not copied. Marks the grade complete
// if no item is left.
void reuse_cached_grades(Grade& grade, const Grade& earlier);

}  // namespace faultrig
