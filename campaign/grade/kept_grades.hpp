// Keeps grades so that they need not be computed again: a class that was interrupted goes on, and a
// changed lab grades the items that it changes.
//
// An item's judgement is a function of its basis: the work, the program that grades, and what
// lab.toml and the item's scripts say that can change a run. Titles, points, hints and mistakes are
// no part of it. Cost: one look at every file of the work.
#pragma once

#include <cstdint>
#include <filesystem>
#include <string>
#include <string_view>

#include "campaign/grade/lab.hpp"
#include "reports/grade_results.hpp"

namespace faultrig {

// FNV-1a, 64 bits (Fowler, Noll, Vo); `start` is the digest of what came before.
std::uint64_t digest_of(std::string_view text, std::uint64_t start = 0xcbf29ce484222325);

// A digest of all file names and contents. Earlier results are left out.
std::uint64_t digest_of_work(const std::filesystem::path& work);

// Fills in `basis` of every item.
void note_basis(Grade& grade, const Lab& lab, std::uint64_t work);

// Takes over what `earlier` decided on the same basis, with points and words as they are now. An
// item that time left with some of its seeds is graded again. The grade is complete when nothing is
// left.
void keep_graded(Grade& grade, const Grade& earlier);

}  // namespace faultrig
