# How much g++ optimizes each target, and the headers that are precompiled for it. Optimizing is most of a build's
# time, so only the code that computes gets -O2. Everything else mostly waits for the network, a process or the user,
# and gets -Og, which compiles in half the time.
set(computing_targets faultrig_checkers faultrig_harness faultrig_raft faultrig_systems faultrig_workloads faultrig_nemesis)
set(common_headers <algorithm> <array> <charconv> <chrono> <cstdint> <deque> <filesystem> <fstream> <functional>
                   <limits> <map> <memory> <optional> <set> <span> <sstream> <stdexcept> <string> <string_view>
                   <tuple> <unordered_map> <utility> <variant> <vector> <fmt/format.h> <fmt/ranges.h>)
# Nearly every batch above harness/ reads these.
set(run_headers <checkers/checker.hpp> <harness/client.hpp> <harness/plan/manifest.hpp> <harness/run/run_record.hpp>)

# faultrig_precompile(NAME [OPTIONS option...] [HEADERS header...] [DEPENDS target...]): the common headers and
# these, for targets that are compiled with these options.
function(faultrig_precompile name)
  cmake_parse_arguments(PARSE_ARGV 1 precompile "" "" "OPTIONS;HEADERS;DEPENDS")
  set(source ${PROJECT_BINARY_DIR}/precompiled/${name}.cpp)
  file(CONFIGURE OUTPUT ${source} CONTENT "")
  add_library(${name} OBJECT ${source})
  target_include_directories(${name} PRIVATE ${PROJECT_SOURCE_DIR})
  target_compile_options(${name} PRIVATE ${precompile_OPTIONS})
  set_target_properties(${name} PROPERTIES FAULTRIG_OPTIONS "${precompile_OPTIONS}")
  target_link_libraries(${name} PRIVATE faultrig_fmt ${precompile_DEPENDS})
  target_precompile_headers(${name} PRIVATE ${common_headers} ${precompile_HEADERS})
  if(FAULTRIG_CCACHE)
    set_property(TARGET ${name} PROPERTY CXX_COMPILER_LAUNCHER
                 sh ${PROJECT_SOURCE_DIR}/cmake/precompile ${CMAKE_CXX_COMPILER_LAUNCHER})
  endif()
endfunction()

# faultrig_use_headers(TARGET PRECOMPILED): compiles a target with the headers and options of PRECOMPILED.
function(faultrig_use_headers target precompiled)
  get_target_property(options ${precompiled} FAULTRIG_OPTIONS)
  target_compile_options(${target} PRIVATE ${options})
  target_precompile_headers(${target} REUSE_FROM ${precompiled})
endfunction()

faultrig_precompile(faultrig_headers)
if(CMAKE_BUILD_TYPE STREQUAL "Release" OR FAULTRIG_SANITIZER)
  faultrig_precompile(faultrig_headers_waiting OPTIONS -Og HEADERS ${run_headers})
else()
  faultrig_precompile(faultrig_headers_waiting HEADERS ${run_headers})
endif()

function(faultrig_optimize target)
  if(target IN_LIST computing_targets)
    faultrig_use_headers(${target} faultrig_headers)
  else()
    faultrig_use_headers(${target} faultrig_headers_waiting)
  endif()
endfunction()
