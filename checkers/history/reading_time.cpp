#include "checkers/history/reading_time.hpp"

#include <utility>

namespace faultrig {
namespace {

constexpr unsigned calls_between_looks = 4096;

struct Granted {
  std::stop_token token;
  unsigned calls = 0;
};

Granted& granted() {
  static thread_local Granted here;
  return here;
}

}  // namespace

ReadingTime::ReadingTime(std::stop_token token) { granted() = {std::move(token)}; }

ReadingTime::~ReadingTime() { granted() = {}; }

void ReadingTime::ask() {
  if (++granted().calls % calls_between_looks == 0) ask_now();
}

void ReadingTime::ask_now() {
  if (!granted().token.stop_requested()) return;
  throw ReadingTooLong("reading the history exceeded --check-limit; try a larger limit");
}

}  // namespace faultrig
