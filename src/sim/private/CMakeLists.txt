holdfast_module(sim_private DEPS base crypto chain consensus env private_sealing private_engine
                ledger mempool private_group node_shared node sim_plan sim_world sim_check sim_run
                EXCEPTIONS)
