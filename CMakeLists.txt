# Each layer is a static library that depends only on lower layers; tests/house/include_rules_test.cpp enforces this.
# Sources are globbed, so a new file needs no edit here.
cmake_minimum_required(VERSION 3.25)
project(faultrig VERSION 0.5.0 LANGUAGES CXX)

option(FAULTRIG_BUILD_TESTS "Build the tests, if GoogleTest is installed" ON)
option(FAULTRIG_BUILD_BENCHMARKS "Build the benchmarks, if the tests are built and Google Benchmark is installed" ON)
set(FAULTRIG_SYSTEMS "" CACHE STRING "The reference systems to build beside raft_kv; empty for all")
option(FAULTRIG_FUZZ "Build the libFuzzer drivers (clang only)" OFF)
set(FAULTRIG_SANITIZER "" CACHE STRING "Value of -fsanitize=, for example address,undefined")

include(GNUInstallDirs)
include(cmake/batches.cmake)
include(cmake/layers.cmake)
if(PROJECT_IS_TOP_LEVEL)
  include(cmake/compiling.cmake)
endif()
include(cmake/library.cmake)
if(NOT PROJECT_IS_TOP_LEVEL)
  return()  # inside another project, build only the checkers
endif()

find_package(CLI11 REQUIRED)
include(cmake/lazy_libraries.cmake)

# Debian's shared libarchive loads libxml2 and ICU, which would add 35 MB to every VM image. Its static
# library contributes only the formats that we use.
find_library(FAULTRIG_ARCHIVE NAMES libarchive.a archive REQUIRED)
find_library(FAULTRIG_CRYPTO crypto REQUIRED)  # OpenSSL
find_library(FAULTRIG_RE2 re2 REQUIRED)
find_package(Boost 1.81 CONFIG REQUIRED COMPONENTS filesystem)
set(shared_libraries ${FAULTRIG_ARCHIVE} ${FAULTRIG_CRYPTO} ${FAULTRIG_RE2} Boost::filesystem)
if(Boost_VERSION VERSION_GREATER_EQUAL 1.86)  # before that, Boost.Process was header-only
  find_package(Boost CONFIG REQUIRED COMPONENTS process)
  list(APPEND shared_libraries Boost::process)
endif()
if(FAULTRIG_ARCHIVE MATCHES "\\.a$")
  list(APPEND shared_libraries nettle bz2 lzma zstd z -Wl,--gc-sections)
endif()
# Statically linked programs do not link these.
list(TRANSFORM shared_libraries REPLACE ".+" "$<$<NOT:$<BOOL:$<TARGET_PROPERTY:FAULTRIG_STATIC>>>:\\0>")

# harness/ is two libraries, because reading plans and logs needs less optimization than running simulations.
faultrig_layer(harness harness EXCLUDE harness/plan harness/crash DEPENDS faultrig_plans)
faultrig_layer(plans "harness/plan;harness/crash" DEPENDS faultrig_harness faultrig_checkers)
target_link_libraries(faultrig_harness INTERFACE ${shared_libraries})
faultrig_layer(live live
               EXCLUDE live/clock/image live/docker/holder_main.cpp
                       live/docker/init_main.cpp live/docker/stock_filter.cpp live/docker/helper_main.cpp
                       live/agent/main.cpp live/clients
                       live/disk/main.cpp live/disk/passthrough.cpp
                       live/confine live/compose live/backtrace
                       live/machine/guest_main.cpp live/machine/gate.cpp
               DEPENDS faultrig_harness Boost::headers)
# Static programs must not link these, which lead to glibc's name service and to dlopen.
set_property(SOURCE live/backends.cpp live/probes.cpp live/machine/image.cpp PROPERTY UNITY_GROUP backends)
include(cmake/clock_image.cmake)
find_library(FAULTRIG_YAML yaml-cpp REQUIRED)
faultrig_layer(compose live/compose DEPENDS faultrig_live ${FAULTRIG_YAML})
# Each database client is built only if its library is installed.
set(client_libraries "")
set(client_definitions "")
set(excluded_clients "")
foreach(client IN ITEMS hiredis:redis pq:postgres mariadb:mysql)
  string(REPLACE ":" ";" client ${client})
  list(GET client 0 library)
  list(GET client 1 protocol)
  string(TOUPPER ${library} name)
  find_library(FAULTRIG_${name} ${library})
  if(FAULTRIG_${name})
    if(library STREQUAL "hiredis")  # the other two are loaded when needed
      list(APPEND client_libraries ${FAULTRIG_${name}})
    endif()
    list(APPEND client_definitions FAULTRIG_HAS_${name})
  else()
    message(STATUS "no clients for ${protocol}: lib${library} was not found")
    list(APPEND excluded_clients live/clients/${protocol}.cpp)
  endif()
endforeach()
find_library(FAULTRIG_SSL ssl REQUIRED)
faultrig_layer(clients live/clients EXCLUDE ${excluded_clients}
               DEPENDS faultrig_live Boost::filesystem ${FAULTRIG_SSL} ${FAULTRIG_CRYPTO} ${client_libraries})
target_compile_definitions(faultrig_clients PRIVATE ${client_definitions})
if(FAULTRIG_PQ)
  find_path(FAULTRIG_PQ_HEADERS libpq-fe.h PATH_SUFFIXES postgresql REQUIRED)
  target_include_directories(faultrig_clients SYSTEM PRIVATE ${FAULTRIG_PQ_HEADERS})
endif()
faultrig_layer(host targets/host DEPENDS faultrig_harness Boost::headers)
# In a unity build, GCC mistakes their file-local classes for classes in a header.
if(FAULTRIG_BATCHES AND CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
  target_compile_options(faultrig_live PRIVATE -Wno-subobject-linkage)
  target_compile_options(faultrig_host PRIVATE -Wno-subobject-linkage)
endif()

# The reference systems, each named after its folder in targets/. C++ gets this list as bundled_targets.inc.
set(bundled_targets raft_kv causal_kv bank_2pc dynamo mvcc_kv pb_kv crdt_store paxos_kv message_queue rpc_gateway
                    lock_service mapreduce shard_kv snapshot mutex chain_kv percolator pbft_kv membership elections
                    clocks rate_limiter events file_cache registry blocks spanner tablets chord synod epaxos_kv
                    hotstuff_kv bank_3pc saga calvin crdt_text accrual kademlia hash_ring txn_queue session_files
                    indexed_kv tendermint_kv algorand_kv)
if(FAULTRIG_SYSTEMS)
  set(bundled_targets raft_kv ${FAULTRIG_SYSTEMS})
  list(REMOVE_DUPLICATES bundled_targets)
endif()
set(bundled_list "")
set(program_list "")
include(cmake/manifest_tables.cmake)
foreach(target IN LISTS bundled_targets)
  set(manifest ${PROJECT_SOURCE_DIR}/targets/${target}/target.toml)
  faultrig_manifest_tables(${target} ${manifest} ${PROJECT_BINARY_DIR}/generated/targets/${target})
  set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${manifest})
  string(APPEND bundled_list "BUNDLED_TARGET(${target})\n")
  string(APPEND program_list "#include \"targets/${target}/program.inc\"\n")
endforeach()
file(CONFIGURE OUTPUT ${PROJECT_BINARY_DIR}/generated/bundled_targets.inc CONTENT "${bundled_list}")
file(CONFIGURE OUTPUT ${PROJECT_BINARY_DIR}/generated/bundled_programs.inc CONTENT "${program_list}")
# raft_kv, the other systems and the list of them are compiled apart, so that adding the others to the demo's build
# compiles nothing twice.
faultrig_layer(raft "targets/kit;targets/raft_kv" ACROSS_FOLDERS DEPENDS faultrig_harness)
target_include_directories(faultrig_raft PUBLIC ${PROJECT_BINARY_DIR}/generated)
add_library(faultrig_bundled INTERFACE)
target_link_libraries(faultrig_bundled INTERFACE faultrig_raft)
list(TRANSFORM bundled_targets PREPEND targets/ OUTPUT_VARIABLE other_systems)
list(REMOVE_ITEM other_systems targets/raft_kv)
if(other_systems)
  faultrig_layer(systems "${other_systems}" ACROSS_FOLDERS DEPENDS faultrig_raft)
  target_link_libraries(faultrig_bundled INTERFACE faultrig_systems)
endif()

# Lua support is optional, and is not part of the installed checkers library.
find_library(FAULTRIG_LUA lua5.4)
if(FAULTRIG_LUA)
  faultrig_layer(lua checkers/lua DEPENDS faultrig_checkers ${FAULTRIG_LUA})
  set(lua_library faultrig_lua)
endif()

faultrig_layer(workloads workloads DEPENDS faultrig_harness)
faultrig_layer(nemesis nemesis DEPENDS faultrig_harness)
faultrig_layer(reports reports DEPENDS faultrig_harness)
include(cmake/web_page.cmake)
faultrig_layer(experiment experiment
               DEPENDS faultrig_workloads faultrig_nemesis faultrig_reports faultrig_bundled)
set_property(SOURCE experiment/targets.cpp PROPERTY SKIP_UNITY_BUILD_INCLUSION ON)  # it includes the list
faultrig_layer(runner runner DEPENDS faultrig_experiment faultrig_live faultrig_clients faultrig_compose)
faultrig_layer(campaign campaign DEPENDS faultrig_runner Boost::filesystem)
faultrig_layer(commands cli EXCLUDE cli/main.cpp cli/allocator.cpp cli/launcher.cpp cli/stdio_node.cpp
               DEPENDS faultrig_campaign CLI11::CLI11)

# faultrig_program is the main executable. The target `faultrig` also builds its helper programs.
faultrig_program(faultrig_program cli/main.cpp DEPENDS faultrig_commands ${lua_library})
set_target_properties(faultrig_program PROPERTIES OUTPUT_NAME faultrig)
# The linker keeps the first copy of each template instantiation, which must be one that was compiled with -O2.
foreach(library IN LISTS computing_targets)
  if(TARGET ${library})
    target_link_options(faultrig_program PRIVATE
      LINKER:--push-state,--whole-archive,$<TARGET_FILE:${library}>,--pop-state)
  endif()
endforeach()
if(FAULTRIG_LUA)
  target_compile_definitions(faultrig_program PRIVATE FAULTRIG_HAS_LUA)
endif()
# Simulations allocate heavily, and mimalloc takes a tenth off their time.
add_library(faultrig_allocator INTERFACE)
find_library(FAULTRIG_MIMALLOC mimalloc)
if(FAULTRIG_MIMALLOC AND NOT FAULTRIG_SANITIZER)
  target_sources(faultrig_allocator INTERFACE ${PROJECT_SOURCE_DIR}/cli/allocator.cpp)
  # It overrides the C library's functions, so the linker would drop it as unused.
  target_link_libraries(faultrig_allocator INTERFACE
    -Wl,--push-state,--no-as-needed ${FAULTRIG_MIMALLOC} -Wl,--pop-state)
endif()
target_link_libraries(faultrig_program PRIVATE faultrig_allocator)
add_custom_target(faultrig DEPENDS faultrig_program)
faultrig_program(faultrig_holder live/docker/holder_main.cpp STATIC)
# It shares nothing with the rest, so it can be static in every build.
target_compile_options(faultrig_holder PRIVATE -fno-sanitize=all)
target_link_options(faultrig_holder PRIVATE -fno-sanitize=all -static)
find_library(FAULTRIG_SECCOMP libseccomp.a REQUIRED)
faultrig_program(faultrig_init live/docker/init_main.cpp live/docker/stock_filter.cpp
                 STATIC DEPENDS faultrig_live ${FAULTRIG_SECCOMP})
faultrig_program(faultrig_agent live/agent/main.cpp STATIC DEPENDS faultrig_live)
# The file system for disk faults, if libfuse3 is installed.
find_library(FAULTRIG_FUSE3 fuse3)
if(FAULTRIG_FUSE3)
  faultrig_program(faultrig_disk live/disk/main.cpp live/disk/passthrough.cpp
                   DEPENDS faultrig_live ${FAULTRIG_FUSE3})
  target_compile_definitions(faultrig_live PRIVATE FAULTRIG_HAS_FUSE)
  add_dependencies(faultrig faultrig_disk)
endif()
faultrig_program(faultrig_helper live/docker/helper_main.cpp STATIC DEPENDS faultrig_live)
if(NOT FAULTRIG_SANITIZER)  # strip them, because they are copied to other hosts
  target_link_options(faultrig_init PRIVATE -s)
  target_link_options(faultrig_agent PRIVATE -s)
  target_link_options(faultrig_helper PRIVATE -s)
endif()
# Runs in containers and on remote hosts need these helpers.
add_dependencies(faultrig faultrig_holder faultrig_init faultrig_helper faultrig_agent)
# The sandbox for students' programs.
faultrig_program(faultrig_confine live/confine/main.cpp live/confine/limits.cpp
                 live/confine/view.cpp STATIC)
target_link_libraries(faultrig_confine PRIVATE ${FAULTRIG_SECCOMP})
target_include_directories(faultrig_confine PRIVATE ${PROJECT_SOURCE_DIR})
target_compile_options(faultrig_confine PRIVATE -fno-sanitize=all)  # sanitizers cannot run under its limits
target_link_options(faultrig_confine PRIVATE -fno-sanitize=all -static -s)
add_dependencies(faultrig faultrig_confine)
# The init process of a deterministic VM, and the library that is loaded into its QEMU.
faultrig_program(faultrig_guest live/machine/guest_main.cpp STATIC DEPENDS faultrig_live)
target_link_options(faultrig_guest PRIVATE -s)
add_library(faultrig_gate MODULE live/machine/gate.cpp)
set_target_properties(faultrig_gate PROPERTIES PREFIX "" OUTPUT_NAME gate
                      LIBRARY_OUTPUT_DIRECTORY ${CMAKE_RUNTIME_OUTPUT_DIRECTORY})
target_include_directories(faultrig_gate PRIVATE ${PROJECT_SOURCE_DIR})
target_compile_options(faultrig_gate PRIVATE -fno-sanitize=all -fno-exceptions)
target_link_options(faultrig_gate PRIVATE -fno-sanitize=all -Wl,--as-needed)
install(TARGETS faultrig_gate DESTINATION ${programs_folder})
add_dependencies(faultrig faultrig_guest faultrig_gate)
# Preloaded into the programs of a node, so that a crash has a stack.
add_library(faultrig_backtrace MODULE live/backtrace/backtrace.cpp)
set_target_properties(faultrig_backtrace PROPERTIES PREFIX "" OUTPUT_NAME backtrace
                      LIBRARY_OUTPUT_DIRECTORY ${CMAKE_RUNTIME_OUTPUT_DIRECTORY})
target_include_directories(faultrig_backtrace PRIVATE ${PROJECT_SOURCE_DIR})
target_compile_options(faultrig_backtrace PRIVATE -fno-sanitize=all -fno-exceptions)
target_link_options(faultrig_backtrace PRIVATE -fno-sanitize=all -static-libgcc -Wl,--as-needed,-z,now)
install(TARGETS faultrig_backtrace DESTINATION ${programs_folder})
add_dependencies(faultrig_program faultrig_backtrace)
# Runs programs that speak over standard input and output as nodes.
faultrig_program(faultrig_stdio cli/stdio_node.cpp STATIC DEPENDS faultrig_live faultrig_host)
add_dependencies(faultrig faultrig_stdio)
# Only packages use the launcher, which starts their programs with the bundled C library.
add_executable(faultrig_launcher cli/launcher.cpp)
target_compile_options(faultrig_launcher PRIVATE -fno-sanitize=all)
target_link_options(faultrig_launcher PRIVATE -fno-sanitize=all -static -s)
# The bundled nodes are one program under many names.
faultrig_program(faultrig_nodes targets/programs.cpp STATIC DEPENDS faultrig_bundled faultrig_host)
foreach(target IN LISTS bundled_targets)
  faultrig_name(${target} faultrig_nodes)
endforeach()
add_dependencies(faultrig ${bundled_targets})
add_custom_target(faultrig_local DEPENDS faultrig)  # an alias for existing scripts

# Data files are both copied into the build folder and installed. First, the targets' manifests and plans.
file(GLOB_RECURSE manifests CONFIGURE_DEPENDS RELATIVE ${PROJECT_SOURCE_DIR} targets/*.toml
     targets/*.jsonl targets/*.py targets/*.lua targets/*.sh)
foreach(manifest IN LISTS manifests)
  configure_file(${manifest} ${PROJECT_BINARY_DIR}/share/faultrig/${manifest} COPYONLY)
endforeach()
# The kits, for `faultrig init`.
file(GLOB_RECURSE kits CONFIGURE_DEPENDS RELATIVE ${PROJECT_SOURCE_DIR} kits/*)
foreach(kit IN LISTS kits)
  configure_file(${kit} ${PROJECT_BINARY_DIR}/share/faultrig/${kit} COPYONLY)
endforeach()
install(DIRECTORY kits DESTINATION ${CMAKE_INSTALL_DATADIR}/faultrig)
# The labs, for `faultrig grade`.
file(GLOB_RECURSE labs CONFIGURE_DEPENDS RELATIVE ${PROJECT_SOURCE_DIR} labs/*)
foreach(file IN LISTS labs)
  configure_file(${file} ${PROJECT_BINARY_DIR}/share/faultrig/${file} COPYONLY)
endforeach()
install(DIRECTORY labs DESTINATION ${CMAKE_INSTALL_DATADIR}/faultrig)
configure_file(targets/unpack_packages ${PROJECT_BINARY_DIR}/share/faultrig/targets/unpack_packages COPYONLY)
install(PROGRAMS targets/unpack_packages DESTINATION ${CMAKE_INSTALL_DATADIR}/faultrig/targets)
install(DIRECTORY targets/ DESTINATION ${CMAKE_INSTALL_DATADIR}/faultrig/targets
        FILES_MATCHING PATTERN "*.toml" PATTERN "*.jsonl" PATTERN "*.py" PATTERN "*.lua" PATTERN "*.sh")
# The templates of `faultrig init`, and the files for CI systems and clusters.
file(GLOB_RECURSE integrations CONFIGURE_DEPENDS RELATIVE ${PROJECT_SOURCE_DIR} integrations/*)
foreach(file IN LISTS integrations)
  configure_file(${file} ${PROJECT_BINARY_DIR}/share/faultrig/${file} COPYONLY)
endforeach()
install(DIRECTORY integrations/ DESTINATION ${CMAKE_INSTALL_DATADIR}/faultrig/integrations
        USE_SOURCE_PERMISSIONS)
# The generated workflow builds faultrig from where this clone came from, if that is a URL without a login.
execute_process(COMMAND git remote get-url origin WORKING_DIRECTORY ${PROJECT_SOURCE_DIR}
                OUTPUT_VARIABLE origin OUTPUT_STRIP_TRAILING_WHITESPACE ERROR_QUIET)
string(REGEX MATCH "^https://[-A-Za-z0-9._/~]+$" origin "${origin}")
file(WRITE ${PROJECT_BINARY_DIR}/share/faultrig/integrations/source-url "${origin}")
install(FILES ${PROJECT_BINARY_DIR}/share/faultrig/integrations/source-url
        DESTINATION ${CMAKE_INSTALL_DATADIR}/faultrig/integrations)

find_package(GTest QUIET)
find_package(benchmark QUIET)
if(FAULTRIG_BUILD_TESTS AND GTest_FOUND AND dynamo IN_LIST bundled_targets AND bank_2pc IN_LIST bundled_targets)
  enable_testing()
  add_subdirectory(tests)
  if(FAULTRIG_BUILD_BENCHMARKS AND benchmark_FOUND)
    add_subdirectory(bench)
  endif()
endif()
include(cmake/package.cmake)
