// Deploys a vault, and pays into it.
import { buildModule } from "@nomicfoundation/hardhat-ignition/modules";

export default buildModule("Vault", (module) => {
    const vault = module.contract("Vault", [module.getAccount(0)]);
    module.call(vault, "deposit", [], { value: 5n });
    return { vault };
});
