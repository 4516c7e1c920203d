# One test program per layer, mirroring the source tree. New files are found by globbing.
# `./dev test` builds the target quick_tests and runs the label `quick`. Those tests need no root, no server and no
# reference system but raft_kv, dynamo and bank_2pc. `./dev test --integration` runs the others too.
add_custom_target(quick_tests DEPENDS faultrig)
find_package(rapidcheck QUIET)
include(GoogleTest)
# gold links the test programs in half the time.
include(CheckLinkerFlag)
check_linker_flag(CXX -fuse-ld=gold FAULTRIG_GOLD)
if(FAULTRIG_GOLD AND NOT FAULTRIG_SANITIZER)
  add_link_options(-fuse-ld=gold)
endif()

# Gives tests the paths of the source and build folders.
add_library(faultrig_folders STATIC folders.cpp)
set_property(SOURCE folders.cpp PROPERTY COMPILE_DEFINITIONS
  SOURCE_FOLDER="${PROJECT_SOURCE_DIR}" BINARY_FOLDER="${PROJECT_BINARY_DIR}")
target_include_directories(faultrig_folders PUBLIC ${PROJECT_SOURCE_DIR})
# A precompiled header must come first, so targets that use one get folders.hpp from it instead.
target_compile_options(faultrig_folders INTERFACE
  "$<$<NOT:$<BOOL:$<TARGET_PROPERTY:PRECOMPILE_HEADERS_REUSE_FROM>>>:-include${PROJECT_SOURCE_DIR}/tests/folders.hpp>")
if(COMMAND faultrig_precompile)
  faultrig_precompile(faultrig_headers_tests OPTIONS -Og DEPENDS GTest::gtest
                      HEADERS <gtest/gtest.h> <tests/folders.hpp> ${run_headers})
endif()

# Support code that the tests of several layers share.
set(shared_support live/live_support.cpp live/loopback_support.cpp live/switch/machines_support.cpp
    live/agent/nft_tables_support.cpp end_to_end/program_support.cpp
    docker/private_engine_support.cpp parity/scenario_support.cpp)
list(TRANSFORM shared_support PREPEND ${CMAKE_CURRENT_SOURCE_DIR}/)
add_library(faultrig_test_support STATIC ${shared_support})
target_link_libraries(faultrig_test_support PUBLIC faultrig_live faultrig_folders GTest::gtest)
if(TARGET faultrig_headers_tests)
  faultrig_use_headers(faultrig_test_support faultrig_headers_tests)
endif()

# faultrig_tests(NAME FOLDER [DEPENDS target...] [PROPERTIES property value...]
#                [IN_CONTAINERS pattern] [INTEGRATION pattern...] [SLOW pattern...] [EXCLUDE folder...])
# Tests are quick unless they match INTEGRATION, a filter of GoogleTest; with `*`, the program is not built for them.
# Tests that match SLOW are nightly.
# Property tests use a fixed seed; RC_PARAMS="seed=N" selects another.
# Tests that match IN_CONTAINERS share a Docker engine, so ctest runs them as one test, NAME.in_containers.
# resources.json limits the number of concurrent engines and live runs. Tests that queue for a resource get a high COST
# so that they start first, especially those for the engine, whose queue is the longest.
function(faultrig_tests name folder)
  cmake_parse_arguments(PARSE_ARGV 2 suite "" "IN_CONTAINERS" "DEPENDS;PROPERTIES;INTEGRATION;SLOW;EXCLUDE")
  file(GLOB_RECURSE sources CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/${folder}/*_test.cpp
       ${CMAKE_CURRENT_SOURCE_DIR}/${folder}/*_support.cpp)
  list(REMOVE_ITEM sources ${shared_support})
  foreach(excluded IN LISTS suite_EXCLUDE)
    list(FILTER sources EXCLUDE REGEX "/tests/${folder}/${excluded}/")
  endforeach()
  add_executable(${name}_tests ${sources})
  faultrig_batches(${name}_tests)
  target_link_libraries(${name}_tests PRIVATE ${suite_DEPENDS} faultrig_fmt faultrig_folders
                        GTest::gtest_main rapidcheck)
  if(TARGET faultrig_headers_tests)
    faultrig_use_headers(${name}_tests faultrig_headers_tests)
  elseif(COMMAND faultrig_optimize)
    faultrig_optimize(${name}_tests)
  endif()
  list(APPEND suite_PROPERTIES ENVIRONMENT_MODIFICATION "RC_PARAMS=string_prepend:seed=1 ")
  set(registered_separately Corpus.*)  # checkers.public_histories runs it
  if(suite_IN_CONTAINERS)
    add_test(NAME ${name}.in_containers COMMAND ${name}_tests --gtest_filter=${suite_IN_CONTAINERS})
    set_tests_properties(${name}.in_containers PROPERTIES SKIP_REGULAR_EXPRESSION "NOT TESTED" TIMEOUT 1800
                         RESOURCE_GROUPS engines:1 COST 3000 LABELS docker)
    string(APPEND registered_separately :${suite_IN_CONTAINERS})
  endif()
  if(suite_PROPERTIES MATCHES "RESOURCE_" AND NOT "COST" IN_LIST suite_PROPERTIES)
    list(APPEND suite_PROPERTIES COST 1000)
  endif()
  set(timeout 300)
  if(FAULTRIG_SANITIZER)
    set(timeout 1800)  # a simulation takes about 25 times as long under TSan
  endif()
  set(discovery ${name}_tests DISCOVERY_MODE PRE_TEST DISCOVERY_TIMEOUT 60)
  if(suite_SLOW)
    list(JOIN suite_SLOW : slow)
    gtest_discover_tests(${discovery} TEST_FILTER ${slow} PROPERTIES TIMEOUT ${timeout} ${suite_PROPERTIES} LABELS slow)
    string(APPEND registered_separately :${slow})
  endif()
  list(JOIN suite_INTEGRATION : integration)
  if(integration)
    gtest_discover_tests(${discovery} TEST_FILTER ${integration}-${registered_separately}
                         PROPERTIES TIMEOUT ${timeout} ${suite_PROPERTIES})
    string(APPEND registered_separately :${integration})
  endif()
  if(NOT integration STREQUAL "*")
    gtest_discover_tests(${discovery} TEST_FILTER -${registered_separately}
                         PROPERTIES TIMEOUT ${timeout} ${suite_PROPERTIES} LABELS quick)
    add_dependencies(quick_tests ${name}_tests)
  endif()
endfunction()

faultrig_tests(house house)
faultrig_tests(checkers checkers DEPENDS faultrig_checkers INTEGRATION Collections/DeepHistory.*)
add_test(NAME checkers.public_histories COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/checkers/linearizability/public_histories
         $<TARGET_FILE:checkers_tests> ${PROJECT_BINARY_DIR}/public_histories)
set_tests_properties(checkers.public_histories PROPERTIES SKIP_RETURN_CODE 77)
faultrig_tests(harness harness DEPENDS faultrig_harness)
faultrig_tests(sim sim DEPENDS faultrig_harness)
faultrig_tests(compose compose DEPENDS faultrig_compose faultrig_runner faultrig_test_support)
faultrig_tests(live live DEPENDS faultrig_test_support faultrig_clients INTEGRATION RealExt4.* languages/*)
add_dependencies(live_tests faultrig_agent)
# Protocol clients and Lua scripts, as far as their libraries are installed.
faultrig_tests(clients clients DEPENDS faultrig_test_support faultrig_clients)
if(FAULTRIG_HIREDIS)
  target_compile_definitions(clients_tests PRIVATE FAULTRIG_HAS_HIREDIS)
endif()
if(FAULTRIG_LUA)
  faultrig_tests(lua lua DEPENDS faultrig_lua faultrig_experiment INTEGRATION BundledSystems.*)
endif()
# The tests of the other reference systems are compiled only if all systems are.
set(unbuilt_systems "")
if(FAULTRIG_SYSTEMS)
  file(GLOB unbuilt_systems RELATIVE ${PROJECT_SOURCE_DIR}/targets ${PROJECT_SOURCE_DIR}/targets/*)
  list(REMOVE_ITEM unbuilt_systems raft_kv dynamo bank_2pc kit host)
  set_property(SOURCE targets/bundled_support.cpp PROPERTY COMPILE_DEFINITIONS FAULTRIG_THREE_SYSTEMS)
endif()
faultrig_tests(targets targets DEPENDS faultrig_bundled faultrig_host EXCLUDE ${unbuilt_systems}
               INTEGRATION BundledTargets.* CausalProcess.*)
faultrig_tests(workloads workloads DEPENDS faultrig_workloads)
faultrig_tests(nemesis nemesis DEPENDS faultrig_nemesis)
faultrig_tests(reports reports DEPENDS faultrig_reports)
faultrig_tests(experiment experiment DEPENDS faultrig_experiment
               INTEGRATION TargetOptions.values_that_contradict_* Workloads/Sifting.*/doubled_values)
faultrig_tests(campaign campaign DEPENDS faultrig_campaign
               INTEGRATION CausalKvRun.* MvccKvRun.* PaxosRun.* Promises.what_is_judged_* All/WorkloadHunt.*/session_*
                           WorkloadBugs.*/bcast_* WorkloadBugs.*/causal_*)
# Suites: unit tests, and tests through the built program.
faultrig_tests(suite suite DEPENDS faultrig_test_support faultrig_commands
               PROPERTIES RESOURCE_GROUPS runs:1)
add_dependencies(suite_tests faultrig ${bundled_targets})
# Grading: unit tests, and the built program on folders of submissions. Hostile submissions load the host so heavily
# that these tests take both slots for live runs.
faultrig_tests(grading grading DEPENDS faultrig_test_support faultrig_commands
               INTEGRATION MitLabs.* ClassOfTen.* GradedThreads.* WorkWithThreads.* SimulatedGoroutines.* SimulatedNode.*
                           LongBuild.* ShippedLabs.* Starters.* StudentModels.* TimeLimits.*
               # Each of these holds up all other live runs for about a minute or more.
               SLOW MitLabs.grade_the_key_value_services MitLabs.give_no_points_for_snapshots_*
                    MitLabs.name_the_line_at_which_* MitLabs.grade_the_single_server_* MitLabs.take_trees_of_*
                    MitLabs.ask_for_no_progress_* MitLabs.check_the_sequential_contracts
               PROPERTIES RESOURCE_GROUPS runs:2 TIMEOUT 900 COST 2000)
add_dependencies(grading_tests faultrig ${bundled_targets})
# All solutions of MIT's labs, among them the correct but unusual ones, which must get full marks.
find_program(FAULTRIG_GO go)
if(FAULTRIG_GO AND NOT FAULTRIG_SANITIZER)
  foreach(lab mit-kvsrv mit-raft mit-kv mit-shardkv)
    add_test(NAME grading.${lab} COMMAND faultrig_program lab check ${lab} --results ${PROJECT_BINARY_DIR}/lab_checks)
    set_tests_properties(grading.${lab} PROPERTIES LABELS slow RESOURCE_GROUPS runs:2 TIMEOUT 3600)
  endforeach()
endif()
add_test(NAME grading.raft_variants COMMAND faultrig_program lab check raft --seeds 1..15 --solution pre-vote
         --solution leases --results ${PROJECT_BINARY_DIR}/lab_checks)
set_tests_properties(grading.raft_variants PROPERTIES LABELS slow RESOURCE_GROUPS runs:2 TIMEOUT 3600)
# Nodes that are programs in any language.
faultrig_tests(stepped stepped DEPENDS faultrig_live faultrig_campaign INTEGRATION Kits/* GoCrash.* EndlessPrograms.*)
# End-to-end tests of the built programs. Live runs mostly wait, so two can run alongside other tests.
faultrig_tests(end_to_end end_to_end DEPENDS faultrig_test_support faultrig_commands
               INTEGRATION SimulatedCrash.* GoRaft.* RightRaft.* Mistakes/* Maelstrom.* FailingServer.* LongRun.*
                           LiveSearch.* ModesOfLiveRuns.* Operations.* DiskFaults.* probes/* UsualFaults.* SearchedProgram.*
                           # These use other reference systems.
                           Transactions.* RunRecord.IsReadBack* CommandLine.a_planted_bug_brings_*
                           Run.a_clean_causal_store_* Run.nodes_that_never_agree_* Run.a_workload_brings_*
                           Searched.a_workload_in_a_file_* Searched.an_order_that_fails_*
                           Simulated.a_run_is_held_to_* Simulated.every_bundled_target_*
               PROPERTIES RESOURCE_GROUPS runs:1)
add_dependencies(end_to_end_tests faultrig ${bundled_targets})
# Against sshd in network namespaces: needs root and openssh-server, and is skipped without them. These tests
# mostly wait, so they run one at a time, but beside others.
faultrig_tests(ssh ssh DEPENDS faultrig_test_support faultrig_live INTEGRATION *
               PROPERTIES RESOURCE_LOCK hosts LABELS ssh)
add_dependencies(ssh_tests faultrig faultrig_agent raft_kv)
faultrig_tests(kubernetes kubernetes DEPENDS faultrig_live)
add_subdirectory(kubernetes)
# Against virtual machines: needs root, QEMU and the image of vm/build_image, and is skipped without.
faultrig_tests(vm vm DEPENDS faultrig_test_support faultrig_live INTEGRATION *
               PROPERTIES RUN_SERIAL TRUE LABELS vm TIMEOUT 1200)
add_dependencies(vm_tests faultrig faultrig_agent raft_kv dynamo bank_2pc)
# In a deterministic VM: needs QEMU and Debian's kernel, and is skipped without them.
faultrig_tests(machine machine DEPENDS faultrig_test_support faultrig_live INTEGRATION *
               PROPERTIES RESOURCE_GROUPS runs:2 LABELS machine TIMEOUT 900 COST 2000)
add_dependencies(machine_tests faultrig raft_kv)
add_executable(racy_ids machine/racy_ids.cpp)
add_test(NAME machine.planted_race COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/machine/planted_race
         $<TARGET_FILE:faultrig_program> $<TARGET_FILE:racy_ids> ${PROJECT_BINARY_DIR}/planted_race)
add_test(NAME machine.pairs COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/machine/pairs
         $<TARGET_FILE:faultrig_program> ${PROJECT_BINARY_DIR}/pairs 1 raft_kv etcd redis postgres go)
set_tests_properties(machine.planted_race machine.pairs PROPERTIES
                     SKIP_RETURN_CODE 77 LABELS "systems;machine" TIMEOUT 3600)
# One scenario suite over every backend.
faultrig_tests(parity parity DEPENDS faultrig_test_support faultrig_live PROPERTIES RESOURCE_GROUPS runs:1
               IN_CONTAINERS *docker*:bridge* INTEGRATION *)
add_dependencies(parity_tests faultrig raft_kv bank_2pc)
# Containers, on a private engine: needs root and Debian's docker.io.
faultrig_tests(docker docker DEPENDS faultrig_test_support faultrig_live INTEGRATION *
               PROPERTIES RESOURCE_GROUPS engines:1 LABELS docker COST 3000)
add_dependencies(docker_tests faultrig raft_kv dynamo bank_2pc docker_echo_node)
# The package in an empty Debian, then the image made of it: needs root, mmdebstrap and a network. These take minutes,
# so `./dev test --integration` leaves them to --all, and tries the archive in a root without a C library.
faultrig_tests(package package DEPENDS faultrig_test_support faultrig_live INTEGRATION *
               PROPERTIES LABELS package_slow TIMEOUT 900 COST 2000 IN_CONTAINERS PackageImage.*)
if(NOT FAULTRIG_SANITIZER)
  set(output ${PROJECT_BINARY_DIR}/package_test)
  add_test(NAME package.make COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/package/make ${PROJECT_BINARY_DIR} ${output}/packages)
  add_test(NAME package.without_libc COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/package/without_libc ${output}/packages
           ${output}/without_libc)
  add_test(NAME package.wheel COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/package/wheel ${output}/packages ${output}/wheel)
  add_test(NAME package.wheel_runs_recipes COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/package/wheel ${output}/packages
           ${output}/recipes --recipes)
  set_tests_properties(package.wheel_runs_recipes PROPERTIES FIXTURES_REQUIRED packages SKIP_RETURN_CODE 77
                       LABELS package_slow TIMEOUT 3600 RUN_SERIAL TRUE)
  foreach(suite IN ITEMS bookworm trixie)
    add_test(NAME package.${suite} COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/package/in_empty_root ${suite} ${output}/packages
             ${output}/${suite})
  endforeach()
  set_tests_properties(package.make PROPERTIES FIXTURES_SETUP packages LABELS package COST 4000)
  set_tests_properties(package.without_libc package.wheel package.bookworm package.trixie PROPERTIES
                       FIXTURES_REQUIRED packages SKIP_RETURN_CODE 77 LABELS package TIMEOUT 900 COST 2000 RESOURCE_GROUPS runs:1)
  set_tests_properties(package.in_containers PROPERTIES DEPENDS package.bookworm)
  set_tests_properties(package.bookworm package.trixie package.in_containers PROPERTIES LABELS package_slow)
endif()
add_dependencies(package_tests faultrig_package)
# This node runs in an empty image, so it is static and has no sanitizers.
add_executable(docker_echo_node docker/echo_node.cpp)
target_compile_options(docker_echo_node PRIVATE -fno-sanitize=all)
target_link_options(docker_echo_node PRIVATE -fno-sanitize=all -static)

add_subdirectory(verdicts)  # ordinary programs, and the verdicts that they must get
add_subdirectory(web)  # the page, in a browser
add_subdirectory(integrations)  # suites on clusters and in CI

# The tests of targets/host start the node programs.
if(TARGET targets_tests AND TARGET raft_kv)
  add_dependencies(targets_tests ${bundled_targets})
endif()

# libFuzzer drivers: tests/fuzz/NAME_fuzz.cpp becomes fuzz_NAME, and the target `fuzzers` builds them all.
if(FAULTRIG_FUZZ)
  file(GLOB drivers CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/fuzz/*.cpp)
  foreach(driver IN LISTS drivers)
    get_filename_component(name ${driver} NAME_WE)
    string(REGEX REPLACE "_fuzz$" "" name ${name})
    add_executable(fuzz_${name} EXCLUDE_FROM_ALL ${driver})
    target_link_libraries(fuzz_${name} PRIVATE faultrig_bundled faultrig_harness -fsanitize=fuzzer)
    target_include_directories(fuzz_${name} PRIVATE ${PROJECT_SOURCE_DIR})
    list(APPEND fuzzers fuzz_${name})
  endforeach()
  target_link_libraries(fuzz_agent PRIVATE faultrig_live)
  target_sources(fuzz_search PRIVATE checkers/models/model_twins_support.cpp
                                     checkers/models/twin_histories_support.cpp
                                     checkers/linearizability/random_history_support.cpp)
  target_link_libraries(fuzz_docker_frames PRIVATE faultrig_live)
  target_link_libraries(fuzz_kubernetes PRIVATE faultrig_live)
  target_link_libraries(fuzz_stepped PRIVATE faultrig_live)
  target_link_libraries(fuzz_packet PRIVATE faultrig_live)
  target_link_libraries(fuzz_nats PRIVATE faultrig_clients)
  target_link_libraries(fuzz_http_template PRIVATE faultrig_clients)
  target_link_libraries(fuzz_sql_parameters PRIVATE faultrig_clients)
  target_link_libraries(fuzz_known_store PRIVATE faultrig_clients)
  target_link_libraries(fuzz_suite PRIVATE faultrig_campaign)
  target_link_libraries(fuzz_compose PRIVATE faultrig_compose)
  add_custom_target(fuzzers DEPENDS ${fuzzers})
endif()

# Programs whose clocks the tests of live/clock change, in each installed language. They use custom commands, because
# each needs its own flags and none may inherit the preset's sanitizer.
set(probe_folder ${CMAKE_CURRENT_SOURCE_DIR}/live/clock/probes)
set(probe_output ${PROJECT_BINARY_DIR}/probes)
file(MAKE_DIRECTORY ${probe_output})
# faultrig_cpp_probe(NAME [header...]): builds NAME.cpp dynamically, statically, with ASan and with TSan.
function(faultrig_cpp_probe source)
  set(compiler ${CMAKE_CXX_COMPILER})
  if(CMAKE_CXX_COMPILER_ID MATCHES Clang)
    set(compiler g++)  # clang's ASan leaves too few registers for the assembly of trapped.cpp
  endif()
  foreach(kind IN ITEMS "" _static _asan _tsan)
    set(flags_static -static)
    set(flags_asan -fsanitize=address,undefined)
    set(flags_tsan -fsanitize=thread)
    set(name ${source}${kind})
    add_custom_command(OUTPUT ${probe_output}/${name}
      COMMAND ${compiler} -std=c++20 -O1 ${flags${kind}} -o ${probe_output}/${name}
              ${probe_folder}/${source}.cpp -pthread
      DEPENDS ${probe_folder}/${source}.cpp ${ARGN} VERBATIM)
    list(APPEND probes ${probe_output}/${name})
  endforeach()
  set(probes ${probes} PARENT_SCOPE)
endfunction()
faultrig_cpp_probe(probe)
faultrig_cpp_probe(waits)
if(CMAKE_SYSTEM_PROCESSOR STREQUAL "x86_64")
  faultrig_cpp_probe(trapped ${probe_folder}/trapped_support.hpp)
  add_custom_command(OUTPUT ${probe_output}/in_the_way
    COMMAND ${CMAKE_CXX_COMPILER} -static -no-pie -Wl,--section-start=.in_the_way=0x7efff0000000
            -o ${probe_output}/in_the_way ${probe_folder}/in_the_way.cpp
    DEPENDS ${probe_folder}/in_the_way.cpp VERBATIM)
  add_custom_command(OUTPUT ${probe_output}/bits32
    COMMAND ${CMAKE_CXX_COMPILER} -m32 -nostdlib -static -o ${probe_output}/bits32
            ${probe_folder}/bits32.S
    DEPENDS ${probe_folder}/bits32.S VERBATIM)
  list(APPEND probes ${probe_output}/in_the_way ${probe_output}/bits32)
endif()
find_program(FAULTRIG_GO go)
if(FAULTRIG_GO)
  foreach(source probe waits)
    add_custom_command(OUTPUT ${probe_output}/${source}_go
      COMMAND ${CMAKE_COMMAND} -E env GOCACHE=${PROJECT_BINARY_DIR}/go-cache GO111MODULE=off GOFLAGS=
              ${FAULTRIG_GO} build -o ${probe_output}/${source}_go ${probe_folder}/${source}.go
      DEPENDS ${probe_folder}/${source}.go VERBATIM)
    list(APPEND probes ${probe_output}/${source}_go)
  endforeach()
endif()
add_custom_target(clock_probes DEPENDS ${probes})
add_dependencies(live_tests clock_probes)

# The checkers as a library of other projects.
if(NOT FAULTRIG_SANITIZER)
  foreach(way installed fetched)
    add_test(NAME library.${way} COMMAND ${CMAKE_COMMAND} -D WAY=${way} -D SOURCE=${PROJECT_SOURCE_DIR}
             -D BUILD=${PROJECT_BINARY_DIR} -D FOLDER=${PROJECT_BINARY_DIR}/library/${way}
             -D COMPILER=${CMAKE_CXX_COMPILER}
             -P ${CMAKE_CURRENT_SOURCE_DIR}/library/consumer_test.cmake)
    set_tests_properties(library.${way} PROPERTIES TIMEOUT 600 COST 900 SKIP_REGULAR_EXPRESSION "not tested")
  endforeach()
  set_tests_properties(library.fetched PROPERTIES LABELS slow)  # it compiles the checkers again
endif()

add_test(NAME house.tutorials_compile COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/house/tutorials
         ${CMAKE_CXX_COMPILER} ${PROJECT_SOURCE_DIR} ${PROJECT_BINARY_DIR}/tutorials)
set_tests_properties(house.tutorials_compile PROPERTIES SKIP_RETURN_CODE 77)
add_test(NAME systems.tutorials_work COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/systems/follow_extending
         ${PROJECT_SOURCE_DIR} ${PROJECT_BINARY_DIR}/follow_extending)
set_tests_properties(systems.tutorials_work PROPERTIES SKIP_RETURN_CODE 77 LABELS systems TIMEOUT 3600)
# Real databases in configurations with known results. These take minutes and download packages.
add_test(NAME systems.own_manifests COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/systems/own_manifests
         $<TARGET_FILE:faultrig_program> ${PROJECT_BINARY_DIR}/own_manifests)
add_test(NAME systems.known_truth COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/systems/known_truth
         $<TARGET_FILE:faultrig_program> ${PROJECT_BINARY_DIR}/known_truth)
add_test(NAME systems.goroutines_graded COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/grading/goroutines_graded
         $<TARGET_FILE:faultrig_program> ${PROJECT_SOURCE_DIR} ${PROJECT_BINARY_DIR}/goroutines_graded)
# Among its commands are a Raft over gRPC, and TLC where TLA2TOOLS names it.
add_test(NAME systems.course_topics COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/systems/course_topics
         $<TARGET_FILE:faultrig_program> ${PROJECT_BINARY_DIR}/course_topics)
add_test(NAME docs.simulated_course_topics COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/systems/course_topics
         $<TARGET_FILE:faultrig_program> ${PROJECT_BINARY_DIR}/simulated_course_topics " --seed ")
set_tests_properties(systems.known_truth systems.own_manifests systems.goroutines_graded systems.course_topics PROPERTIES
                     SKIP_RETURN_CODE 77 LABELS systems TIMEOUT 3600 RUN_SERIAL TRUE)
add_test(NAME docs.generated_files_are_current COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/docs/generated_files
         $<TARGET_FILE:faultrig_program>)
set_tests_properties(docs.generated_files_are_current PROPERTIES LABELS quick)
add_test(NAME docs.schemas COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/docs/schemas_test.py
         $<TARGET_FILE:faultrig_program>)
set_tests_properties(docs.schemas PROPERTIES SKIP_RETURN_CODE 77)
add_test(NAME docs.commands COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/docs/commands_test.py ${PROJECT_BINARY_DIR})
set_tests_properties(docs.commands PROPERTIES RESOURCE_GROUPS runs:1 TIMEOUT 1200 COST 2000)
add_test(NAME docs.slow_commands COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/docs/commands_test.py
         ${PROJECT_BINARY_DIR} --slow)
set_tests_properties(docs.slow_commands PROPERTIES LABELS systems TIMEOUT 3600 RUN_SERIAL TRUE)
add_test(NAME clients.tls_and_secrets COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/systems/tls_and_logins
         $<TARGET_FILE:faultrig_program> ${PROJECT_BINARY_DIR}/tls_and_secrets http json)
add_test(NAME systems.tls_and_logins COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/systems/tls_and_logins
         $<TARGET_FILE:faultrig_program> ${PROJECT_BINARY_DIR}/tls_and_logins etcd redis nats postgres mysql)
set_tests_properties(clients.tls_and_secrets PROPERTIES SKIP_RETURN_CODE 77 RESOURCE_GROUPS runs:1 TIMEOUT 600)
set_tests_properties(systems.tls_and_logins PROPERTIES SKIP_RETURN_CODE 77 LABELS systems TIMEOUT 3600 RUN_SERIAL TRUE)
add_test(NAME packages.come_with_dependencies COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/systems/dependencies
         ${PROJECT_SOURCE_DIR}/targets/unpack_packages)
set_tests_properties(packages.come_with_dependencies PROPERTIES SKIP_RETURN_CODE 77)
add_test(NAME dev.says_what_a_machine_lacks COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/dev/bad_machine_test
         ${PROJECT_SOURCE_DIR} ${PROJECT_BINARY_DIR}/bad_machine)
set_tests_properties(dev.says_what_a_machine_lacks PROPERTIES LABELS quick)
add_test(NAME bench.real_bugs_are_matched COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/bench/real_bugs_test.py)
set_tests_properties(bench.real_bugs_are_matched PROPERTIES ENVIRONMENT PYTHONPATH=${PROJECT_SOURCE_DIR}/bench/real_bugs)
add_test(NAME bench.false_alarms_are_counted COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/bench/false_alarms_test.py)
set_tests_properties(bench.false_alarms_are_counted PROPERTIES LABELS quick TIMEOUT 120)
