// The law of the house: arrows go down only, and heavy libraries stay in their one place.
#include <gtest/gtest.h>

#include <optional>
#include <string>
#include <vector>

#include "tests/house/source_tree_support.hpp"

namespace faultrig::house {
namespace {

struct Room {
  std::string prefix;  // the most specific prefix decides
  // What it may include of our own headers: prefixes, or with "/*" the files of a folder and not
  // those of folders below it.
  std::vector<std::string> allowed;
};

using Words = std::vector<std::string>;

// What every room of the harness stands on.
Words ground_and(const Words& more) {
  Words all = {"checkers/history/", "harness/*", "harness/node/"};
  all.insert(all.end(), more.begin(), more.end());
  return all;
}

// What a campaign carries out and judges many runs with.
Words campaign_and(const Words& more) {
  Words all = {"checkers/", "harness/",    "workloads/", "nemesis/",
               "reports/",  "experiment/", "runner/",    "campaign/*"};
  all.insert(all.end(), more.begin(), more.end());
  return all;
}

// DESIGN: a room sees itself, what lies below, and never its siblings.
const std::vector<Room>& rooms() {
  static const std::vector<Room> table = {
      {"checkers/history/", {"checkers/history/"}},
      {"checkers/models/", {"checkers/history/", "checkers/models/"}},
      {"checkers/", {"checkers/"}},
      {"harness/", ground_and({})},
      {"harness/faults/", ground_and({"harness/faults/"})},
      {"harness/plan/", ground_and({"harness/plan/"})},
      {"harness/generators/", ground_and({"harness/plan/", "harness/generators/"})},
      {"harness/crash/", ground_and({"harness/plan/", "harness/crash/"})},
      {"harness/run/", ground_and({"harness/crash/", "harness/faults/", "harness/plan/",
                                   "harness/generators/", "harness/run/"})},
      {"harness/sim/", {"checkers/history/", "harness/"}},
      {"live/", {"checkers/history/", "harness/", "live/"}},
      {"targets/kit/",
       {"checkers/history/", "harness/node/", "harness/random.hpp", "harness/errors.hpp",
        "targets/kit/"}},
      {"targets/host/",
       {"checkers/history/", "harness/node/", "harness/random.hpp", "harness/errors.hpp",
        "targets/host/"}},
      {"targets/programs.cpp", {"targets/host/"}},
      {"workloads/", {"checkers/", "harness/", "workloads/"}},
      {"nemesis/", {"checkers/history/", "harness/", "nemesis/"}},
      {"reports/", {"checkers/", "harness/", "reports/"}},
      {"experiment/",
       {"checkers/", "harness/", "workloads/", "nemesis/", "reports/", "experiment/"}},
      {"runner/",
       {"checkers/", "harness/", "live/", "targets/host/", "workloads/", "nemesis/", "reports/",
        "experiment/", "runner/"}},
      {"campaign/", campaign_and({})},
      {"campaign/search/", campaign_and({"campaign/search/"})},
      {"campaign/suite/", campaign_and({"campaign/suite/", "campaign/search/behaviour.hpp"})},
      {"campaign/grade/", campaign_and({"campaign/grade/"})},
      {"cli/", {""}},
      {"cmake/", {}},
      {"kits/", {"faultrig.hpp"}},  // of users, who have nothing else of ours
      {"labs/", {"faultrig.hpp"}},  // of students, the same
      {"tests/", {""}},
      {"bench/", {""}},
  };
  return table;
}

bool may_include(const Room& room, const std::string& path) {
  if (path == "checkers/strings.hpp") return true;  // it includes nothing of ours
  for (const std::string& allowed : room.allowed) {
    if (!allowed.ends_with("/*")) {
      if (path.starts_with(allowed)) return true;
    } else if (path.substr(0, path.rfind('/') + 1) == allowed.substr(0, allowed.size() - 1)) {
      return true;
    }
  }
  return false;
}

// A bundled target sees what a node needs and itself.
std::optional<Room> room_of_target(const std::string& path) {
  if (!path.starts_with("targets/") || path.find('/', 8) == std::string::npos) return std::nullopt;
  Room room{path.substr(0, path.find('/', 8) + 1),
            {"checkers/history/", "harness/node/", "harness/random.hpp", "harness/errors.hpp",
             "targets/kit/"}};
  room.allowed.push_back(room.prefix);
  return room;
}

std::optional<Room> room_of(const std::string& path) {
  const Room* best = nullptr;
  for (const Room& room : rooms()) {
    if (path.starts_with(room.prefix) &&
        (best == nullptr || room.prefix.size() > best->prefix.size())) {
      best = &room;
    }
  }
  if (best == nullptr) return room_of_target(path);
  return *best;
}

TEST(IncludeRules, every_file_lies_in_a_room) {
  const auto files = source_files();
  ASSERT_GT(files.size(), 20u) << "the source tree was not found";
  for (const SourceFile& file : files) EXPECT_TRUE(room_of(file.path)) << file.path;
}

TEST(IncludeRules, arrows_go_down_only) {
  for (const SourceFile& file : source_files()) {
    const std::optional<Room> room = room_of(file.path);
    if (!room) continue;
    for (const Include& include : includes_of(file)) {
      if (!include.quoted || include.path.ends_with(".inc")) continue;  // made by the build
      EXPECT_TRUE(may_include(*room, include.path))
          << file.path << ":" << include.line << " may not include " << include.path;
    }
  }
}

struct Confined {
  std::string library;              // prefix of the angle include
  std::vector<std::string> places;  // prefixes of the files that may include it
};

TEST(IncludeRules, heavy_libraries_stay_in_their_place) {
  const std::vector<Confined> confined = {
      {"nlohmann/", {"checkers/history/json.cpp"}},
      {"zlib.h", {"checkers/history/text/decoded_text.cpp", "reports/page/payload.cpp", "tests/"}},
      {"archive", {"harness/archives.cpp"}},
      {"openssl/", {"harness/archives.cpp", "live/machine/sha256.cpp", "live/clients/tls.cpp"}},
      {"graphviz/", {"reports/cycle_graph.cpp"}},
      {"toml++/", {"harness/plan/toml_reader.cpp"}},
      {"regex", {"harness/plan/log_expression.cpp", "tests/"}},
      {"re2/", {"harness/plan/log_expression.cpp"}},
      {"CLI/", {"cli/"}},
      {"lua5.4/", {"checkers/lua/"}},
      {"libssh/", {"live/ssh/session.cpp"}},
      {"seccomp.h", {"live/confine/limits.cpp", "live/docker/stock_filter.cpp"}},
      {"yaml-cpp/", {"live/compose/yaml_tree.cpp"}},
      // Suites and classes are carried out by processes, which one file starts.
      {"boost/",
       {"checkers/history/numbers/ratio.cpp", "live/", "targets/host/", "tests/", "bench/",
        "runner/child_processes.cpp"}},
      {"sys/socket", {"live/", "targets/host/", "tests/", "bench/"}},
      {"fstream", {"tests/", "bench/", "harness/store.cpp", "live/", "targets/host/"}},
      {"thread",
       {"checkers/parallel", "runner/subprocess_runner.cpp", "live/", "targets/host/", "tests/",
        "bench/"}},
  };
  for (const SourceFile& file : source_files()) {
    for (const Include& include : includes_of(file)) {
      if (include.quoted) continue;
      for (const Confined& rule : confined) {
        if (!include.path.starts_with(rule.library)) continue;
        bool allowed = false;
        for (const std::string& place : rule.places) {
          allowed = allowed || file.path.starts_with(place);
        }
        EXPECT_TRUE(allowed) << file.path << ":" << include.line << " may not include <"
                             << include.path << ">";
        // Heavy headers never travel through our own headers.
        if (rule.library == "boost/" || rule.library == "CLI/") {
          EXPECT_FALSE(file.is_header() && rule.library == "CLI/") << file.path;
        }
      }
    }
  }
}

}  // namespace
}  // namespace faultrig::house
