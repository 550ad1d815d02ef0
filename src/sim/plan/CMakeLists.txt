holdfast_module(sim_plan DEPS base crypto chain env consensus ledger ledger_contracts sim_options
                EXCEPTIONS)
