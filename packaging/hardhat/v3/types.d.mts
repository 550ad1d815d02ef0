// The types of the plugin for Hardhat 3, and of `holdfast` in a project's configuration.
import type { HardhatPlugin } from "hardhat/types/plugins";
import "hardhat/types/config";

export interface HoldfastUserConfig {
    /** The path of the program, if it is neither from npm nor in PATH. */
    program?: string;
    /** More options of `holdfast dev`. */
    options?: string[];
    /** Simulated networks that run on `holdfast dev`, in addition to the network `holdfast`. */
    networks?: string[];
    /** With false, errors name no lines of Solidity, and no network gets the compiler's output. */
    solidityLines?: boolean;
}

declare module "hardhat/types/config" {
    interface HardhatUserConfig {
        holdfast?: HoldfastUserConfig;
    }
}

declare const plugin: HardhatPlugin;
export default plugin;
