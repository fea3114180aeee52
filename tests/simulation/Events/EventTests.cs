using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model;
using Orchestrator.Tests.Simulation.Advice;
using Orchestrator.Tests.Simulation.Histories;

namespace Orchestrator.Tests.Simulation.Events;

/// <summary>Each feature meets each event, through the real command line. These are the cells <c>S</c> of the README.</summary>
public sealed class EventTests
{
    /// <summary>Seconds. Longer than a node may be silent, and than any failover.</summary>
    private const int SettleTime = 400;

    private static readonly Dictionary<string, Feature> Rows = Features.All.ToDictionary(feature => feature.Name);

    private static readonly Dictionary<string, Func<AdviceLab, Feature, Task>> Columns = new()
    {
        ["restart"] = RestartAsync, ["leader"] = ElectAsync, ["lost"] = LoseAsync, ["removed"] = RemoveAsync, ["drain"] = DrainAsync,
        ["failover"] = FailOverAsync, ["takeover"] = TakeOverAsync, ["addresses"] = ReaddressAsync, ["disk"] = FillDiskAsync,
        ["empty"] = EmptyAsync, ["restore"] = RestoreAsync, ["second"] = DeployPreviewAsync,
    };

    public static TheoryData<string, string> Cells =>
        [.. from row in Rows.Values from column in Columns.Keys where row.HasData || column != "empty" select (row.Name, column)];

    [Theory]
    [MemberData(nameof(Cells))]
    public async Task The_feature_works_after_the_event(string feature, string happening)
    {
        await using var lab = await AdviceLab.StartAsync();
        lab.CheckRequests();
        await Rows[feature].StartAsync(lab);
        await Columns[happening](lab, Rows[feature]);
        await lab.PassAsync(SettleTime);
        await Rows[feature].CheckAsync(lab);
    }

    [Fact]
    public void The_table_has_exactly_these_cells()
    {
        var lines = File.ReadLines(Checkout.At("tests/simulation/Events/README.md"))
            .SkipWhile(line => !line.StartsWith("| feature |", StringComparison.Ordinal))
            .TakeWhile(line => line.StartsWith('|')).Select(line => line.Trim('|').Split('|', StringSplitOptions.TrimEntries)).ToList();
        var marked = from cells in lines.Skip(2)
                     from cell in cells.Zip(lines[0])
                     where cell.First.Split(' ').Contains("S")
                     select $"{cells[0]} {cell.Second}";
        Assert.Equal(Cells.Select(cell => $"{cell.Data.Item1} {cell.Data.Item2}").Order(StringComparer.Ordinal), marked.Order(StringComparer.Ordinal));
    }

    /// <summary>This file says that the application has deleted its data.</summary>
    internal static string EmptiedMark(AdviceLab lab) => Path.Join(lab.Cluster.Root, "emptied");

    /// <summary>The host with the feature's data, or else with its first task.</summary>
    private static SimulatedHost HostOf(AdviceLab lab, Feature feature) =>
        feature.HasData ? lab.Primary : lab.Cluster.Hosts.First(host => host.Containers.Values.Intersect(Features.Running(lab)).Any());

    private static void Register(AdviceLab lab, SimulatedHost host, string address = "") =>
        lab.Apply(new RegisterNode(host.Id, lab.State.Nodes[host.Id].Description!, address) { At = lab.Now });

    private static Task RestartAsync(AdviceLab lab, Feature feature)
    {
        lab.Cluster.Hosts.ForEach(host => host.RestartDaemon());
        return lab.Cluster.Leader.RestartAsync();
    }

    private static async Task ElectAsync(AdviceLab lab, Feature feature)
    {
        await lab.Cluster.Leader.RestartAsync();
        lab.Cluster.Hosts.ForEach(host => lab.Apply(new SetNodeState(host.Id, NodeState.Unknown, "a new leader") { At = lab.Now }));
        await lab.PassAsync(3);
        lab.Cluster.Hosts.ForEach(host => Register(lab, host));
    }

    private static async Task LoseAsync(AdviceLab lab, Feature feature)
    {
        var host = HostOf(lab, feature);
        host.PowerOff();
        await lab.PassAsync(SettleTime);
        host.PowerOn();
    }

    private static async Task RemoveAsync(AdviceLab lab, Feature feature)
    {
        var host = HostOf(lab, feature);
        host.PowerOff();
        await lab.PassAsync(SettleTime);
        await lab.RunAsync($"node rm --force {host.Id}");
        Assert.True(lab.State.Revocations[host.Id].Removed); // so it gets no session when it boots
    }

    private static Task DrainAsync(AdviceLab lab, Feature feature) =>
        lab.RunAsync($"node update --availability drain {HostOf(lab, feature).Id}");

    private static Task FailOverAsync(AdviceLab lab, Feature feature)
    {
        HostOf(lab, feature).PowerOff();
        return Task.CompletedTask;
    }

    /// <summary>The manager is lost with the feature's data. Two workers stay beside its successor.</summary>
    private static async Task TakeOverAsync(AdviceLab lab, Feature feature)
    {
        await lab.RunAsync(TakeoverLabel.Command("host4")["orch ".Length..]);
        await lab.RunAsync("node update --availability active host1");
        if (feature.HasData)
            await lab.RunAsync($"volume move {AdviceLab.Volume} host1");
        await lab.PassAsync(30);
        lab.Cluster.Hosts[0].PowerOff();
        await lab.RunAsync("swarm takeover --force");
    }

    private static Task ReaddressAsync(AdviceLab lab, Feature feature)
    {
        foreach (var (number, host) in lab.Cluster.Hosts.Index())
            Register(lab, host, $"10.9.0.{number + 1}:2377");
        return Task.CompletedTask;
    }

    private static async Task FillDiskAsync(AdviceLab lab, Feature feature)
    {
        var host = HostOf(lab, feature);
        lab.Raise(host.Id.Value, ConditionTypes.DiskFull, "/data");
        await lab.PassAsync(SettleTime);
        Register(lab, host);
    }

    /// <summary>A failover must not bring the files back.</summary>
    private static async Task EmptyAsync(AdviceLab lab, Feature feature)
    {
        File.Delete(Path.Join(lab.Primary.Store.MountpointOf(AdviceLab.Volume), "row"));
        lab.Primary.Events++;
        await File.WriteAllTextAsync(EmptiedMark(lab), "");
        await lab.PassAsync(30);
        lab.Primary.PowerOff();
    }

    private static async Task RestoreAsync(AdviceLab lab, Feature feature)
    {
        lab.Cluster.Leader.Restore();
        lab.Cluster.Hosts.ForEach(host => Register(lab, host));
        await lab.PassAsync(30);
        await feature.CheckPausedAsync(lab);
        await lab.RunAsync("swarm resume");
    }

    private static Task DeployPreviewAsync(AdviceLab lab, Feature feature) =>
        lab.RunAsync($"stack deploy --detach --resolve-image never --expire 1d -c {lab.Cluster.Root}/project/compose.yml pr1");
}
