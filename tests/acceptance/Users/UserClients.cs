namespace Orchestrator.Tests.Acceptance.Users;

/// <summary>The clients of an admin, of the deployer of the stack shop, and of a viewer. The stack bank belongs to somebody else.</summary>
/// <param name="Outside">Runs programs outside of the cluster, in the folder of the stack file.</param>
internal sealed record UserClients(CommandRunner Outside, CommandRunner Admin, string DeployerToken, string ViewerToken)
{
    internal CommandRunner Deployer => Outside.With($"ORCH_TOKEN={DeployerToken} '{OrchBinary.Path}'");

    internal CommandRunner Viewer => Outside.With($"ORCH_TOKEN={ViewerToken} '{OrchBinary.Path}'");

    /// <summary>The stock client with the deployer's context file.</summary>
    internal CommandRunner Docker => Outside.With("docker --context cluster");

    internal CommandRunner DeployerAtSecondManager => Deployer.With($"-H tcp://{DeployerToken.Split('+')[^1]}");

    internal string Registry => $"{DeployerToken.Split('@')[^1].Split(':')[0]}:5000";

    internal static async Task<UserClients> CreateAsync(LabCluster lab, ScratchFolder work)
    {
        File.Copy(Checkout.At("tests/acceptance/Users/stack.yml"), work.At("stack.yml"));
        File.WriteAllText(work.At("key"), "hunter2\n");
        Directory.CreateDirectory(work.At("app"));
        File.WriteAllText(work.At("app/Dockerfile"), "FROM busybox\nRUN echo built >/built\n");
        var outside = lab.Inside("switch").With($"env -C {work.Path} DOCKER_CONFIG={work.At("docker")} DOCKER_BUILDKIT=0 no_proxy=*");
        var admin = outside.With($"'{OrchBinary.Path}' -H unix://{lab.Socket("host1")}");
        var deployer = await admin.RunAsync("user create ci --role deployer --stack shop --output ci.dockercontext");
        var viewer = await admin.RunAsync("user create eve --role viewer");
        await admin.RunAsync("registry enable");
        await admin.RunAsync("build -q -t bank_app app");
        await admin.RunAsync("stack deploy -c stack.yml bank");
        await admin.RunAsync("service update -q --label-add owner=banker --container-label-add owner=banker bank_web");
        await admin.RunAsync("service update -d --label-add orch.routes=http://bank.example --label-add orch.routes.port=80 bank_web");
        await outside.RunAsync("docker context import cluster ci.dockercontext");
        return new(outside, admin, deployer, viewer);
    }

    /// <summary>The deployer may not deploy a service with these keys.</summary>
    internal Task DeployRefusedAsync(string reason, string keys, string objects = "") =>
        Deployer.WithInput($"services:\n  web: {{image: busybox, {keys}}}\n{objects}\n").RefusedAsync("stack deploy -c - shop", reason);

    internal Task BuildRefusedAsync(string reason, string instruction, string flags = "") =>
        Docker.WithInput($"FROM busybox\n{instruction}\n").RefusedAsync($"build -t shop_bad {flags} -", reason);

    /// <summary>The responses to every route of the API that reads, with the names of the stack bank as its arguments.</summary>
    internal Task<string> ReadEverythingAsync(string token) =>
        ReadEverythingAsync(token, "bank", "bank_web", "bank_web.1", "bank_data", "bank_key", "bank_conf", "bank_app");

    internal Task<string> ReadEverythingAsync(string token, params string[] names)
    {
        var routes = File.ReadLines(Checkout.At("tests/unit/Daemon/Users/permissions.md"))
            .Where(line => line.StartsWith("- `GET /", StringComparison.Ordinal)).Select(line => line.Split('`')[1][4..].Split('/'))
            .ToList();
        Assert.NotEmpty(routes);
        var urls =
            from route in routes
            from name in names
            let path = string.Join('/', route.Select(part => part.StartsWith('{') ? name : part))
            select $"url = https://{token.Split('@')[^1].Split('+')[0]}{path}?stdout=1&since=1&path=/run/secrets/key\n";

        // The streams end at the time limit, which is then curl's exit code.
        return Outside.WithInput(string.Concat(urls.Distinct(StringComparer.Ordinal)))
            .RunAsync($"sh -c 'curl -sk -m 3 --parallel -H \"Authorization: Bearer {token}\" -K - || true'");
    }

    /// <summary>The registry's status for the start of an upload.</summary>
    internal Task<string> UploadAsync(string token, string repository) => Outside.RunAsync(
        $"curl -sSk -o /dev/null -w %{{http_code}} -u x:{token} -X POST https://{Registry}/v2/{repository}/blobs/uploads/");
}
