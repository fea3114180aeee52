using Orchestrator.Tests.Acceptance.Chaos.Checking;
using Orchestrator.Tests.Acceptance.Chaos.Shop;
using Xunit.Sdk;

namespace Orchestrator.Tests.Acceptance.Chaos;

/// <summary>Runs operations on the shop while its clients work, and fails at the first step after which the checker objects.</summary>
internal sealed class ShopRun(ShopCluster cluster, ShopFolder folder, ShopStack stack, ShopClients clients, ShopDisks disks)
    : IAsyncDisposable
{
    private readonly List<Step> steps = [];

    internal ShopCluster Cluster { get; } = cluster;
    internal ShopFolder Folder { get; } = folder;
    internal ShopStack Stack { get; } = stack;
    internal ShopClients Clients { get; } = clients;
    internal ShopDisks Disks { get; } = disks;
    internal Recovery Recovery { get; } = new(cluster, stack, clients, disks);

    internal History History => new()
    {
        Steps = [.. steps], Requests = [.. Clients.Requests], Deploys = Stack.Deploys, Backups = Stack.Backups,
        StoreRuns = [.. Folder.ReadStoreRuns()], JobRuns = Folder.ReadJobRuns(), ReportedLosses = [.. Recovery.ReportedLosses],
    };

    /// <param name="copies">The number of standbys of each volume.</param>
    internal static async Task<ShopRun> StartAsync(ShopCluster cluster, ShopFolder folder, int copies)
    {
        await folder.FillAsync();
        await cluster.ConfigureAsync(folder);
        var stack = new ShopStack(cluster, folder, copies);
        await stack.CreateAsync();
        var clients = new ShopClients(cluster.Lab, await cluster.Orch.EventuallyAsync("route ca"), cluster.Writes);
        return new(cluster, folder, stack, clients, new(cluster.Lab, copies, cluster.HasSharedFolder));
    }

    internal static void Log(string line) => TestContext.Current.TestOutputHelper?.WriteLine($"{Period.Format(Period.Now)} {line}");

    /// <param name="target">A host, <c>primary</c>, <c>uploads</c> or <c>leader</c>.</param>
    internal async Task StepAsync(Operation operation, string target)
    {
        if (steps.Count == 0) // the proxies may still be starting
            await RecordAsync(new("start", Impact.Fault, (_, _) => GatherAsync()), Cluster.Manager);
        var (primary, leader) = (Disks.Primary, (await Cluster.Lab.RolesAsync()).Leader);
        var host = target switch { "primary" => primary, "uploads" => Disks.UploadsPrimary, "leader" => leader, _ => target };
        Cluster.Manager = Cluster.Others(host)[0];
        var uploads = Cluster.HasSharedFolder ? $", uploads {Disks.UploadsPrimary}" : "";
        Log($"{operation.Name}:{host} (primary {primary}{uploads}, leader {leader})");
        await RecordAsync(operation, host);
    }

    /// <summary>Stops the clients, and judges their last requests.</summary>
    internal async Task FinishAsync()
    {
        await Clients.StopAsync();
        var history = History;
        AssertValid(history);
        await Cluster.Viewer.ShowsAsync("service ls", "shop_store");
        var writes = history.WritesAcknowledgedBy(steps[^1].Period.Until).Select(write => write.Id).ToList();
        var failed = history.Requests.Count(request => request.Failure is not null);
        Log($"{steps.Count - 1} operations; {history.Requests.Count} requests, {failed} failed; "
            + $"{writes.Count} writes, {writes.Except(steps[^1].Volumes[0].Live).Count()} missing after failovers; "
            + $"{history.StoreRuns.Count} runs of the store, {history.JobRuns.Count} of the job");
        var uploads = history.WritesAcknowledgedBy(steps[^1].Period.Until, RequestKind.Upload).Select(upload => upload.Id).ToList();
        if (Cluster.HasSharedFolder)
            Log($"{uploads.Count} uploads, {uploads.Except(steps[^1].Volumes[^1].Live).Count()} missing after failovers");
    }

    internal static void AssertValid(History history)
    {
        if (Checker.Check(history) is { Count: > 0 } violations)
            Assert.Fail($"after {string.Join(',', history.Steps.Skip(1))}\n{string.Join('\n', violations)}");
    }

    public ValueTask DisposeAsync() => Clients.DisposeAsync();

    /// <summary>The shared folder begins on the store's host, so that the faults of a short run reach both.</summary>
    private async Task GatherAsync()
    {
        if (!Cluster.HasSharedFolder)
            return;
        await Recovery.WaitAsync();
        await Cluster.Orch.RunAsync($"volume move {ShopDisks.Uploads} {Disks.Primary}");
    }

    private async Task RecordAsync(Operation operation, string host)
    {
        var began = steps.Count == 0 ? Stack.Deploys[0].At : steps[^1].Period.Until;
        try
        {
            await operation.RunAsync(this, host);
            var (ended, volumes) = await Recovery.WaitAsync();
            var step = new Step(operation.Name, host, operation.Impact, new(began, ended));
            steps.Add(step with { Volumes = volumes, LosesDisk = operation.LosesDisk });
        }
        catch (Exception failure) when (failure is XunitException or InvalidOperationException or TimeoutException)
        {
            steps.Add(new(operation.Name, host, operation.Impact, new(began, Period.Now)) { Failure = failure.Message });
        }
        AssertValid(History);
    }
}
