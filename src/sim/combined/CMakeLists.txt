holdfast_module(sim_combined DEPS base crypto chain consensus env ledger_state ledger_contracts
                ledger ledger_queries sealing group links node_members sim_plan sim_world sim_run
                sim_private EXCEPTIONS)
