using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model;
using static Orchestrator.Shared.Model.Problems.ProblemTypes;
using static Orchestrator.Tests.Simulation.Advice.AdviceCase;

namespace Orchestrator.Tests.Simulation.Advice;

/// <summary>The problems of nodes, and of the cluster's settings.</summary>
internal static class NodeCases
{
    internal static IEnumerable<AdviceCase> All =>
    [
        Shows(NodeDown, "app_db.1 .*host2", async lab =>
        {
            await VolumeCases.DeployAsync(lab, "data: follow");
            lab.Primary.PowerOff();
        }),
        Ends(NodeLeft, lab =>
        {
            lab.Apply(new LeaveNode(new("host4")) { At = lab.Now });
            return Task.CompletedTask;
        }),
        Shows(LeaderClockSkew, "host4 .*ClockSkew", lab =>
        {
            foreach (var host in lab.Cluster.Hosts.Skip(1))
                lab.Raise(host.Id.Value, ConditionTypes.ClockSkew);
            return Task.CompletedTask;
        }),
        Shows(Find(ConditionTypes.DiskFailed), "app_db.1 .*host2", FailDiskAsync),
        new(new(Find(ConditionTypes.DiskFailed), "promote") { Shows = "app_data is promoted" }, FailDiskAsync),
        new(new(Find(ConditionTypes.DiskFull), "move") { Shows = "host3" }, async lab =>
        {
            await VolumeCases.DeployAsync(lab, "copies: 1, failover: manual");
            lab.Raise("host2", ConditionTypes.DiskFull, "/data");
        }),
        new(new(FloatingAddressUnheld, "--floating-address"), lab => SetFloatingAddressAsync(lab)),
        Shows(FloatingAddressSplit, "host3 .*192.168.1.50", lab => SetFloatingAddressAsync(lab, "host2", "host3")),
        Ends(ClusterPaused, lab =>
        {
            lab.Cluster.Leader.Restore();
            return Task.CompletedTask;
        }),
        Ends(RegistryNotStrict, lab =>
        {
            lab.Apply(new SetRegistry(new()) { At = lab.Now }); // as a release before 0.12.0 enabled it
            return Task.CompletedTask;
        }),
        new(new(BackupPasswordShared, "--backup-to") { Fills = ["REPOSITORY=/own", "SECRET=own"] }, async lab =>
        {
            await VolumeCases.DeployAsync(lab, VolumeCases.Backup);
            await lab.CreateSecretAsync("same", "test");
            await lab.CreateSecretAsync("own", "another");
            await lab.RunAsync("swarm update --backup-to /swarm --backup-password same");
        }),
    ];

    private static Task SetFloatingAddressAsync(AdviceLab lab, params string[] holders)
    {
        var swarm = lab.State.Swarm!;
        var spec = swarm.Spec with { Floating = new() { Addresses = ["192.168.1.50"] } };
        lab.Apply(new UpdateSwarm(swarm.Version.Index, spec) { At = lab.Now });
        foreach (var host in holders)
            lab.Describe(host, about => about with { FloatingAddresses = [new("192.168.1.50", IsHeld: true)] });
        return Task.CompletedTask;
    }

    private static async Task FailDiskAsync(AdviceLab lab)
    {
        await VolumeCases.DeployAsync(lab, "copies: 1, failover: manual");
        lab.Raise("host2", ConditionTypes.DiskFailed, DiskUses.Volumes);
    }
}
