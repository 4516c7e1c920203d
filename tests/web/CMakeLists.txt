# The page in a real browser: needs node, Chromium and playwright-core, and is skipped loudly without.
# ./dev test --integration puts playwright-core and axe-core into build/web_tests (tests/web/package.json).
find_program(FAULTRIG_NODE NAMES node nodejs)
if(FAULTRIG_NODE)
  file(GLOB web_tests CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/*_test.mjs)
  foreach(file IN LISTS web_tests)
    get_filename_component(name ${file} NAME_WE)
    add_test(NAME web.${name} COMMAND ${FAULTRIG_NODE} ${file})
    set_tests_properties(web.${name} PROPERTIES SKIP_RETURN_CODE 77 TIMEOUT 1200 RESOURCE_LOCK browser LABELS web COST 900
      ENVIRONMENT "FAULTRIG=$<TARGET_FILE:faultrig_program>;FAULTRIG_BENCH_PAGE=${CMAKE_RUNTIME_OUTPUT_DIRECTORY}/bench_page;FAULTRIG_WEB_TOOLS=${PROJECT_SOURCE_DIR}/build/web_tests")
  endforeach()
  if(FAULTRIG_BUILD_BENCHMARKS)  # it makes the pages of a million operations
    add_custom_target(pages_to_open ALL)
    add_dependencies(pages_to_open bench_page)
  endif()
else()
  message(STATUS "the page is not tested in a browser: node was not found")
endif()
