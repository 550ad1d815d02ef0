// A real API server of Kubernetes on loopback. No controller and no kubelet runs next to it.
import { generateKeyPairSync, randomUUID } from "node:crypto";
import { writeFileSync } from "node:fs";
import path from "node:path";
import { fileURLToPath } from "node:url";
import { run } from "../functional/lib/binary.mjs";
import { signal_group, spawn_owned } from "../functional/lib/children.mjs";
import { free_port_block } from "../functional/lib/ports.mjs";
import { until } from "../functional/lib/wait.mjs";

export const tools = fileURLToPath(new URL("../../build/conda/kubernetes/bin", import.meta.url));

/** Returns the variables with which kubectl and helm use this server and this namespace. */
export async function start_api_server(t, folder, namespace) {
    const port = await free_port_block(3);
    const [clients, peers] = [1, 2].map((offset) => `http://127.0.0.1:${port + offset}`);
    const write = (name, text) => {
        writeFileSync(path.join(folder, name), text, { mode: 0o600 });
        return path.join(folder, name);
    };
    const start = (name, options) => {
        const words = Object.entries(options).map(([key, value]) => `--${key}=${value}`);
        const child = spawn_owned(path.join(tools, name), words, { stdio: "ignore" });
        t.after(() => signal_group(child, "SIGKILL"));
    };
    const token = randomUUID();
    const { privateKey } = generateKeyPairSync("rsa", { modulusLength: 2048 });
    const key = write("accounts.key", privateKey.export({ type: "pkcs1", format: "pem" }));
    start("etcd", {
        "data-dir": path.join(folder, "etcd"),
        "listen-client-urls": clients,
        "advertise-client-urls": clients,
        "listen-peer-urls": peers,
        "initial-advertise-peer-urls": peers,
        "initial-cluster": `default=${peers}`,
    });
    start("kube-apiserver", {
        "etcd-servers": clients,
        "bind-address": "127.0.0.1",
        "advertise-address": "127.0.0.1",
        "endpoint-reconciler-type": "none",
        "secure-port": port,
        "cert-dir": folder,
        "token-auth-file": write("tokens", `${token},tester,1,system:masters\n`),
        "service-account-issuer": "https://127.0.0.1",
        "service-account-key-file": key,
        "service-account-signing-key-file": key,
        "service-cluster-ip-range": "10.0.0.0/24",
        // Only a controller would release a deleted claim.
        "disable-admission-plugins": "StorageObjectInUseProtection",
    });
    const cluster = {
        server: `https://127.0.0.1:${port}`,
        "certificate-authority": path.join(folder, "apiserver.crt"),
    };
    const config = {
        apiVersion: "v1",
        kind: "Config",
        clusters: [{ name: "test", cluster }],
        users: [{ name: "test", user: { token } }],
        contexts: [{ name: "test", context: { cluster: "test", user: "test", namespace } }],
        "current-context": "test",
    };
    const env = { KUBECONFIG: write("kubeconfig", JSON.stringify(config)), HOME: folder };
    const ask = () => run(path.join(tools, "kubectl"), ["get", "--raw", "/readyz"], { env });
    await until("the API server", async () => (await ask()).code === 0, {
        within: 180_000,
        every: 500,
    });
    return env;
}
