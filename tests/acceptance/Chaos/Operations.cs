using System.Collections.Immutable;
using Orchestrator.Tests.Acceptance.Chaos.Checking;
using Orchestrator.Tests.Acceptance.Chaos.Shop;

namespace Orchestrator.Tests.Acceptance.Chaos;

/// <param name="RunAsync">Gets the host to act on, which is not the manager that takes commands. It ends its own outage.</param>
internal sealed record Operation(string Name, Impact Impact, Func<ShopRun, string, Task> RunAsync)
{
    /// <summary>The short run does it once, to the store's host.</summary>
    internal bool IsInShortRun { get; init; }

    /// <summary>See <see cref="Step.LosesDisk"/>.</summary>
    internal bool LosesDisk { get; init; }
}

/// <summary>The acts of operators, and the faults.</summary>
internal static class Operations
{
    internal static ImmutableArray<Operation> All { get; } =
    [
        new("deploy-web", Impact.None, (run, _) => run.Stack.DeployAsync(v => v with { Web = v.Web + 1 })),
        new("deploy-store", Impact.None, (run, _) => run.Stack.DeployAsync(v => v with { Store = v.Store + 1 })) { IsInShortRun = true },
        new("deploy-secret", Impact.None, (run, _) => run.Stack.DeployAsync(v => v with { Key = v.Key + 1 })),
        new("deploy-broken", Impact.None, DeployBrokenAsync),
        new("deploy-with-docker", Impact.None, DeployWithDockerAsync) { IsInShortRun = true },
        new("rollback", Impact.None, (run, _) => run.Stack.DeployAndRollBackAsync()),
        new("restart-store", Impact.None, (run, _) => run.Cluster.Orch.RunAsync("service restart --quiet shop_store")),
        new("deploy-only", Impact.None, (run, _) => run.Stack.DeployAsync(v => v with { Web = v.Web + 1 }, "--only web")),
        new("migration-hangs", Impact.None, (run, _) => run.Stack.DeployWithHungMigrationAsync()),
        new("drain-migrating", Impact.None, DrainDuringMigrationAsync),
        new("backup", Impact.None, (run, _) => run.Stack.BackUpAsync()),
        new("burst", Impact.None, BurstAsync),
        new("move", Impact.None, MoveAsync),
        new("move-uploads", Impact.None, MoveUploadsAsync),
        new("restart-uploads", Impact.None, (run, _) => run.Cluster.Orch.RunAsync("service restart --quiet media_web")),
        new("drain", Impact.None, DrainAsync) { IsInShortRun = true },
        new("demote", Impact.None, DemoteAsync),
        new("restart-daemon", Impact.None, (run, host) => run.Cluster.RestartDaemonAsync(host)),
        new("rotate-unlock-key", Impact.None, (run, _) => run.Cluster.RotateUnlockKeyAsync()),
        Command("rotate-wireguard", "swarm update --encrypt-rotate"),
        Command("rotate-ca", "swarm ca --rotate --quiet"),
        Command("backup-swarm", "swarm backup"),
        Command("prune", "system prune --cluster --all --force"),
        // It is refused while an automatic one is under way.
        new("rebalance", Impact.None, (run, _) => run.Cluster.Orch.EventuallyAsync("rebalance --yes --with-data")),

        new("reboot", Impact.Reboot, RebootAsync) { IsInShortRun = true },

        new("stop-stack", Impact.Fault, StopAndStartAsync),
        new("kill-daemon", Impact.Fault, (run, host) => run.Cluster.RestartDaemonAsync(host, "--kill")),
        new("cut-power", Impact.Fault, (run, host) => run.Cluster.CutPowerAsync([host], Seconds(3))),
        new("lose-host", Impact.Fault, (run, host) => run.Cluster.CutPowerAsync([host], UntilReplaced(run, host))) { IsInShortRun = true },
        new("lose-quorum", Impact.Fault, (run, host) => run.Cluster.CutPowerAsync(run.Cluster.Others(host), Seconds(20))),
        new("lose-all", Impact.Fault, (run, _) => run.Cluster.CutPowerAsync([.. run.Cluster.Hosts], Seconds(1))),
        new("cut-network", Impact.Fault, (run, host) => run.Cluster.CutNetworkAsync(host, [], Seconds(10))),
        new("cut-pair", Impact.Fault, (run, host) => run.Cluster.CutNetworkAsync(host, [run.Cluster.Manager], Seconds(35))),
        new("partition", Impact.Fault, PartitionAsync) { IsInShortRun = true },
        new("takeover", Impact.Fault, TakeOverAsync),
        .. ServerFaults.All,
    ];

    internal static Operation Named(string name) => All.FirstOrDefault(operation => operation.Name == name)
        ?? throw new ArgumentException($"there is no operation '{name}': choose from {string.Join(", ", All.Select(o => o.Name))}");

    private static Operation Command(string name, string line) => new(name, Impact.None, (run, _) => run.Cluster.Orch.RunAsync(line));

    private static Func<Task> Seconds(int seconds) => () => Wait.SecondsAsync(seconds);

    /// <summary>An outage that lasts until the operator has been notified, and the other hosts have taken over.</summary>
    private static Func<Task> UntilReplaced(ShopRun run, string host) => async () =>
    {
        await Shell.EventuallyAsync(
            $"an alert about {host}", () => Task.FromResult(run.Folder.ReadFiringAlerts()), alerts => alerts.Contains($"node {host}"));
        await run.Recovery.WaitForTakeoverAsync(host);
    };

    /// <summary>A host that returned at once would hide a shutdown that hands nothing over: no failover would follow.</summary>
    private static Task RebootAsync(ShopRun run, string host) =>
        run.Cluster.RebootAsync(host, () => run.Recovery.WaitForTakeoverAsync(host));

    /// <summary>Clients still reach the host.</summary>
    private static Task PartitionAsync(ShopRun run, string host) =>
        run.Cluster.CutNetworkAsync(host, run.Cluster.Others(host), UntilReplaced(run, host));

    /// <summary>The rollback has to pass the broken version.</summary>
    private static async Task DeployBrokenAsync(ShopRun run, string host)
    {
        await run.Stack.DeployBrokenAsync();
        await run.Recovery.WaitAsync();
        await run.Stack.DeployAndRollBackAsync();
    }

    /// <summary>The deploy fails if the drain stops the migration.</summary>
    private static async Task DrainDuringMigrationAsync(ShopRun run, string host)
    {
        var deploy = run.Stack.DeployWithSlowMigrationAsync(host);
        await run.Cluster.Orch.EventuallyAsync("service ps --format {{.CurrentState}} shop_migrate", "^Running");
        await Task.WhenAll(deploy, DrainAsync(run, host));
        await run.Stack.RemoveMigrationAsync();
    }

    private static async Task StopAndStartAsync(ShopRun run, string host)
    {
        await run.Cluster.Orch.RunAsync("stack stop shop");
        await run.Cluster.Orch.RunAsync("stack start --quiet shop");
    }

    /// <summary>That client drops <c>x-orch</c>. Routes, copies and backups must go on.</summary>
    private static async Task DeployWithDockerAsync(ShopRun run, string host)
    {
        await run.Stack.DeployWithDockerAsync();
        await run.Recovery.WaitAsync();
        await run.Stack.BackUpAsync();
    }

    private static Task BurstAsync(ShopRun run, string host) => Wait.UntilAsync(async () =>
    {
        await Task.WhenAll(Enumerable.Range(0, 12).Select(_ => run.Clients.SendAsync(RequestKind.Page, host)));
        await run.Cluster.Orch.ShowsAsync("service ls --filter name=shop_web --format {{.Replicas}}", "^[45]/");
    });

    /// <summary>Moves the store to the host, or away from it.</summary>
    private static async Task MoveAsync(ShopRun run, string host)
    {
        var target = host == run.Disks.Primary ? run.Cluster.Manager : host;
        await run.Cluster.Orch.RunAsync($"volume move shop_data {target}");
        await run.Cluster.Lab.ContainerAsync(target, "shop_store");
    }

    /// <summary>Moves the shared folder to the host, or away from it.</summary>
    private static Task MoveUploadsAsync(ShopRun run, string host) =>
        run.Cluster.Orch.RunAsync($"volume move {ShopDisks.Uploads} {(host == run.Disks.UploadsPrimary ? run.Cluster.Manager : host)}");

    private static async Task DrainAsync(ShopRun run, string host)
    {
        await run.Cluster.Orch.RunAsync($"node update --availability drain {host}");
        await run.Cluster.On(host).EventuallyAsync("ps --format {{.Names}}", "^$");
        await run.Recovery.WaitForTakeoverAsync(host);
        await run.Cluster.Orch.RunAsync($"node update --availability active {host}");
    }

    /// <summary>The cluster shrinks to one manager, which is lost. The host takes over, and the third one has to follow.</summary>
    private static async Task TakeOverAsync(ShopRun run, string host)
    {
        var (cluster, lost) = (run.Cluster, run.Cluster.Manager);
        foreach (var other in cluster.Others(lost))
        {
            await cluster.Orch.EventuallyAsync($"node demote {other}");
            await cluster.On(other).EventuallyAsync("info --format {{.Swarm.ControlAvailable}}", "false");
        }

        await cluster.Orch.RunAsync($"node update --label-add orch.takeover=true {host}");
        await run.Recovery.WaitAsync();
        await cluster.CutPowerAsync([lost], async () =>
        {
            await cluster.TakeOverAsync(host);
            await run.Recovery.WaitForTakeoverAsync(lost);
        });
        await cluster.On(lost).EventuallyAsync($"swarm join {cluster.Lab.Address(host)}:2377");
        await cluster.Orch.RunAsync($"node update --label-rm orch.takeover {host}");
        foreach (var other in cluster.Others(host))
        {
            await cluster.Orch.EventuallyAsync($"node promote {other}");
            await cluster.On(other).EventuallyAsync("node ls");
        }
    }

    private static async Task DemoteAsync(ShopRun run, string host)
    {
        await run.Cluster.Orch.RunAsync($"node demote {host}");
        await run.Cluster.On(host).EventuallyAsync("info --format {{.Swarm.ControlAvailable}}", "false");
        await run.Cluster.Orch.EventuallyAsync($"node promote {host}");
        await run.Cluster.On(host).EventuallyAsync("node ls");
    }
}
