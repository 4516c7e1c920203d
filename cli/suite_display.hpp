// The progress display of a suite. On a terminal one line is rewritten, and cells that did not pass
// stay above it; elsewhere, as in CI, there are plain lines, a few thousand at most.
#pragma once

#include <chrono>
#include <cstddef>
#include <string>

#include "reports/suite/results.hpp"

namespace faultrig {

class SuiteDisplay {
 public:
  // `cells` of them will run.
  SuiteDisplay(std::size_t cells, bool is_quiet);
  void ended(const CellResult& result);
  // Shows at most a line every while.
  void tick(std::size_t running, const std::string& longest);
  // Removes the live line.
  void finish() const;

 private:
  std::string counts(std::size_t running) const;

  std::size_t cells_;
  bool is_quiet_;
  bool is_live_;
  std::size_t done_ = 0;
  std::size_t bad_ = 0;
  std::chrono::steady_clock::time_point start_ = std::chrono::steady_clock::now();
  std::chrono::steady_clock::time_point next_ = start_;
  std::chrono::steady_clock::time_point last_end_ = start_;  // of a cell
};

// "1 min 20 s", "8.3 s".
std::string duration_words(double seconds);

}  // namespace faultrig
