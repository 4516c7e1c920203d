# Each folder with a test.sh is a test; see the script `run`.
file(GLOB scripts CONFIGURE_DEPENDS RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} */test.sh quick/*/test.sh slow/*/test.sh)
foreach(script IN LISTS scripts)
  cmake_path(GET script PARENT_PATH folder)
  cmake_path(GET folder FILENAME name)
  add_test(NAME verdicts.${name} COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/run $<TARGET_FILE:faultrig_program>
           ${CMAKE_CURRENT_SOURCE_DIR}/${folder})
  set_tests_properties(verdicts.${name} PROPERTIES SKIP_RETURN_CODE 77 RESOURCE_GROUPS runs:1 TIMEOUT 600 COST 1000)
  if(folder MATCHES "^slow/")
    set_tests_properties(verdicts.${name} PROPERTIES LABELS slow TIMEOUT 900)
  elseif(folder MATCHES "^quick/")
    set_tests_properties(verdicts.${name} PROPERTIES LABELS quick)
  endif()
endforeach()
