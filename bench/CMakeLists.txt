# One benchmark program a room: bench/NAME.cpp -> bench_NAME. `./dev bench` runs them all.
find_package(benchmark REQUIRED)
file(GLOB sources CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/*.cpp)
foreach(source IN LISTS sources)
  get_filename_component(name ${source} NAME_WE)
  add_executable(bench_${name} EXCLUDE_FROM_ALL ${source})
  target_link_libraries(bench_${name} PRIVATE faultrig_commands faultrig_host benchmark::benchmark)
  list(APPEND benchmarks bench_${name})
endforeach()
# As the program that users have.
target_link_libraries(bench_simulation PRIVATE faultrig_allocator)
target_link_libraries(bench_search PRIVATE faultrig_allocator)
# Engines and hosts to measure against are those of the tests.
target_link_libraries(bench_docker PRIVATE faultrig_test_support)
add_dependencies(bench_docker faultrig_holder faultrig_helper raft_kv)
target_link_libraries(bench_ssh PRIVATE faultrig_test_support)
add_dependencies(bench_ssh faultrig_agent)
add_custom_target(benchmarks DEPENDS ${benchmarks})
