# Backend `kubernetes`. Refusals and the dry run need no cluster.
add_test(NAME kubernetes.fake_kubectl COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/fake_kubectl_test.py
         $<TARGET_FILE:faultrig_program>)

# A real cluster of two nodes in namespaces of its own: minutes, root, and packages to fetch.
set(cluster ${PROJECT_BINARY_DIR}/kubernetes)
add_test(NAME kubernetes.up COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/cluster up ${cluster})
add_test(NAME kubernetes.down COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/cluster down ${cluster})
add_test(NAME kubernetes.real_cluster COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/real_cluster_test.py
         $<TARGET_FILE:faultrig_program> ${cluster})
add_test(NAME kubernetes.suite_job COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/suite_job_test $<TARGET_FILE:faultrig_program> ${cluster})
set_tests_properties(kubernetes.up PROPERTIES FIXTURES_SETUP kubernetes)
set_tests_properties(kubernetes.down PROPERTIES FIXTURES_CLEANUP kubernetes)
set_tests_properties(kubernetes.real_cluster kubernetes.suite_job PROPERTIES FIXTURES_REQUIRED kubernetes)
set_tests_properties(kubernetes.up kubernetes.down kubernetes.real_cluster kubernetes.suite_job PROPERTIES
                     SKIP_RETURN_CODE 77 LABELS "systems;kubernetes" TIMEOUT 3600 RUN_SERIAL TRUE)
