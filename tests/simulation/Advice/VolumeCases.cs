using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;
using static Orchestrator.Shared.Model.Problems.ProblemTypes;
using static Orchestrator.Tests.Simulation.Advice.AdviceCase;
using static Orchestrator.Tests.Simulation.Advice.AdviceLab;

namespace Orchestrator.Tests.Simulation.Advice;

/// <summary>Volumes whose node is lost, whose move fails, or whose node reports trouble.</summary>
internal static class VolumeCases
{
    internal const string Database = $"db: {{{Sleeper}, volumes: ['data:/app/data']}}";
    internal const string Backup = "backup: {to: /backups, password: key}";

    private const string Error = "the node's own words";

    internal static IEnumerable<AdviceCase> OfLostNodes =>
    [
        new(new(VolumeNodeLost, "abandon"), lab => LoseAsync(lab, "data: follow")),
        new(new(VolumeNodeLost, "promote") { Shows = "app_data is promoted" }, async lab =>
        {
            await DeployAsync(lab, "data: follow");
            await lab.RunAsync($"volume move {Volume} host3");
            await lab.PassAsync(10);
            lab.Primary.PowerOff();
        }),
        Shows(TaskVolumeUnavailable, "app_data is on node host2, which is down", lab => LoseAsync(lab, "data: follow")),
        new(new(VolumeFailoverBlocked, "promote"), lab => LoseAsync(lab, "copies: 1, failover: manual")),
        Ends(VolumeCopyDamaged, async lab =>
        {
            await DeployAsync(lab, "copies: 1");
            var (lost, instant) = (lab.Primary, lab.Now);
            lab.Report(status => status.ActiveEpoch > 1 ? status with { DataFrom = instant, Damage = "/table" } : status);
            lost.PowerOff();
        }),
        new(new(VolumeLeftBehind, "abandon"), async lab =>
        {
            await lab.RunAsync("swarm update --volumes local");
            await DeployAsync(lab, Backup);
            await lab.RunAsync("node update --availability drain host2");
        }),
    ];

    internal static IEnumerable<AdviceCase> OfFailovers =>
    [
        Ends(NodeFailedOver, FailOverAsync),
        Ends(VolumeWritesLost, FailOverAsync),
        new(new(VolumeDiverged, "promote") { Shows = "app_data is promoted" }, DivergeAsync),
        new(new(VolumeDiverged, "rm"), DivergeAsync),
        new(new(DivergedCopiesKept, "prune"), lab =>
        {
            lab.ServeDisks();
            return DivergeAsync(lab);
        }),
    ];

    internal static IEnumerable<AdviceCase> OfMoves =>
    [
        Shows(TaskAwaitsCopy, "app_data .*copying", async lab =>
        {
            await StallAsync(lab, error: null);
            await lab.RunAsync("node update --availability drain host2");
        }),
        Ends(VolumeLeftFullDisk, async lab =>
        {
            await DeployAsync(lab, "copies: 1");
            var move = new VolumeMove { Number = 0, Target = new("host3"), LeavesFullDisk = true };
            lab.Raise("host2", ConditionTypes.DiskFull, "/data");
            lab.Apply(new EditVolumes([VolumeEdits.BeginMove(lab.State.Volumes[Volume], move)], "moved") { At = lab.Now });
        }),
        Shows(VolumeStalled, "\"IsStalled\": true", lab => StallAsync(lab, error: null)),
        Ends(VolumeRestoreStalled, async lab =>
        {
            await DeployAsync(lab, Backup);
            lab.Cluster.VolumeFault = report => report.Restore is null ? report : report with { Restore = null, Download = new(0, 0, 1) };
            lab.Apply(new RestoreVolume(Volume, "restore", "latest", Node: null, From: null) { At = lab.Now });
        }),
        new(new(VolumeStalled, "move"), lab => StallAsync(lab, error: null)),
        new(new(VolumeMoveFailing, "move") { Fills = ["NODE=host4"] }, lab => StallAsync(lab, Error)),
        Shows(TaskVolumeFailing, Error, async lab =>
        {
            await StallAsync(lab, Error);
            await lab.RunAsync("node update --availability drain host2");
        }),
    ];

    internal static IEnumerable<AdviceCase> OfReports =>
    [
        Ends(VolumeCopyRepaired, async lab =>
        {
            await DeployAsync(lab, "copies: 1");
            var instant = lab.Now;
            lab.Report(status => status with { Repair = new() { Node = new("host3"), At = instant } });
        }),
        Ends(VolumeRestoreFailed, async lab =>
        {
            await DeployAsync(lab, Backup);
            lab.Cluster.VolumeFault = report =>
                report with { Restore = report.Restore is { } restore ? restore with { IsDownloaded = false, Error = Error } : null };
            lab.Apply(new RestoreVolume(Volume, "restore", "latest", Node: null, From: null) { At = lab.Now });
        }),
        new(new(BackupOverdue, "backup"), async lab =>
        {
            await DeployAsync(lab, Backup);
            lab.EachTurn(() =>
            {
                var request = lab.State.Volumes[Volume].BackupRequest;
                if (lab.State.Volumes[Volume].Status.Backup?.Request != request)
                    lab.Report(status => status with { Backup = new() { Request = request, IsOverdue = request == 0 } });
            });
        }),
        Shows(VolumeFilesFailed, Error, async lab =>
        {
            lab.Cluster.VolumeFault = report => report.Status is { Files: { } files } status
                ? report with { Status = status with { Files = files with { Error = Error } } }
                : report;
            await lab.WriteAsync("project/site/index.html", "1");
            await lab.DeployWebAsync("volumes: ['./site:/app/site']");
        }),
        Shows(StandbyMissing, "has 0 of 1 standby copies", async lab =>
        {
            await lab.RunAsync("node update --availability drain host4");
            await DeployAsync(lab, "copies: 1");
            lab.Cluster.VolumeFault = report => report with { FormerCopies = null }; // host3 never retires its copy
            await lab.DeployAsync(Database, Declare("data: follow"), "--force");
            await lab.DeployAsync(Database, Declare("copies: 1"));
        }),
    ];

    internal static string Declare(string settings) =>
        $"volumes: {{data: {{x-orch: {{{settings}}}}}}}\nsecrets: {{key: {{external: true}}}}";

    /// <summary>Runs a database on host2.</summary>
    internal static async Task DeployAsync(AdviceLab lab, string settings)
    {
        await lab.CreateSecretAsync("key", "test");
        await lab.DeployAsync(Database, Declare(settings));
        await lab.WriteRowAsync();
        Assert.Equal("host2", lab.Primary.Id.Value);
    }

    private static async Task LoseAsync(AdviceLab lab, string settings)
    {
        await DeployAsync(lab, settings);
        lab.Primary.PowerOff();
    }

    private static async Task FailOverAsync(AdviceLab lab)
    {
        await DeployAsync(lab, "copies: 1");
        var (lost, instant) = (lab.Primary, lab.Now);
        lab.Report(status => status.ActiveEpoch > 1 ? status with { DataFrom = instant } : status);
        lost.PowerOff();
    }

    /// <summary>The former primary is back, and keeps its data under another name.</summary>
    private static async Task DivergeAsync(AdviceLab lab)
    {
        await FailOverAsync(lab);
        await lab.Reader.AwaitAsync(new(NodeFailedOver));
        lab.Cluster.Hosts.Single(host => !host.IsOn).PowerOn();
        await lab.PassAsync(10);
    }

    /// <summary>A move to host3 copies nothing.</summary>
    private static async Task StallAsync(AdviceLab lab, string? error)
    {
        await DeployAsync(lab, "data: follow");
        lab.Report(status => status.Move is { } move && lab.State.Volumes[Volume].Move is { Target.Value: "host3", IsCancelled: false }
            ? status with { Move = move with { IsCaughtUp = false, IsComplete = false, Error = error } }
            : status);
        await lab.RunAsync($"volume move --detach {Volume} host3");
    }
}
