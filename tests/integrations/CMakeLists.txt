# Suites on clusters, and the files for CI systems. What is missing here is skipped loudly: Slurm, GNU parallel, and the
# npm packages of tests/web/package.json, which ./dev test --integration installs.
foreach(engine slurm parallel)
  if(engine STREQUAL "slurm")
    set(recipe slurm/suite.sbatch)
  else()
    set(recipe parallel/suite)
  endif()
  add_test(NAME suites.${engine} COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/${engine}_test $<TARGET_FILE:faultrig_program>
           ${PROJECT_SOURCE_DIR}/integrations/${recipe} ${PROJECT_BINARY_DIR}/suites/${engine})
  set_tests_properties(suites.${engine} PROPERTIES SKIP_RETURN_CODE 77 TIMEOUT 600 RESOURCE_LOCK suites)
endforeach()
if(FAULTRIG_NODE)
  foreach(name ci_files suite_page)
    add_test(NAME suites.${name} COMMAND ${FAULTRIG_NODE} ${CMAKE_CURRENT_SOURCE_DIR}/${name}_test.mjs)
    set_tests_properties(suites.${name} PROPERTIES SKIP_RETURN_CODE 77 ENVIRONMENT
      "FAULTRIG=$<TARGET_FILE:faultrig_program>;FAULTRIG_WEB_TOOLS=${PROJECT_SOURCE_DIR}/build/web_tests;FAULTRIG_INTEGRATIONS=${PROJECT_SOURCE_DIR}/integrations")
  endforeach()
endif()
# What the bundled targets are for: each planted bug is found, and the clean ones have none.
add_test(NAME suites.bundled_targets COMMAND $<TARGET_FILE:faultrig_program> suite ${PROJECT_SOURCE_DIR}/targets/suite.toml
         --results ${PROJECT_BINARY_DIR}/suites/bundled)
set_tests_properties(suites.bundled_targets PROPERTIES TIMEOUT 1200 RUN_SERIAL TRUE)
if(FAULTRIG_SANITIZER)  # a simulation takes about 25 times as long under TSan
  set_tests_properties(suites.bundled_targets PROPERTIES TIMEOUT 10800)
endif()
