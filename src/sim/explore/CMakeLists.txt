holdfast_module(sim_explore DEPS base crypto chain consensus crash_faults raft paxos bft
                sim_options)
