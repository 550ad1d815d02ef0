holdfast_module(sim_check FOLDERS engines DEPS base crypto chain consensus ledger_state pow_headers
                ledger_contracts bft ledger paxos pow raft session node_shared node sim_plan
                sim_model TEST_DEPS env archive ledger_queries ledger_simulate ledger_verify
                EXCEPTIONS)
if(TARGET sim_check_test)
    target_link_libraries(sim_check_test PRIVATE GTest::gmock)
endif()
