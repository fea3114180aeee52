using System.Security.Cryptography;
using Orchestrator.Shared.Model.Volumes;

namespace Orchestrator.Tests.Acceptance.Volumes;

/// <summary>PostgreSQL goes on from the standby copies of its two volumes.</summary>
public sealed class DatabaseFailoverTests
{
    [Fact]
    public async Task A_database_on_two_volumes_starts_after_each_power_cut_and_lacks_only_the_reported_rows()
    {
        await using var lab = await LabCluster.UpAsync(3, "--managers", "1");
        await using var disks = await LabDisks.AttachAsync(lab);
        await FailOverAsync(lab, "node.role==worker", LabPostgres.Rounds(2), host => disks.PowerOffAsync(host),
            host => disks.PowerOnAsync(host));
    }

    [Fact]
    public async Task A_database_on_a_manager_that_is_cut_off_takes_no_row_beside_its_successor()
    {
        await using var lab = await LabCluster.UpAsync(3);
        await FailOverAsync(lab, "", LabPostgres.Rounds(1), host => lab.CutAsync(host), lab.HealAsync);
    }

    private static async Task FailOverAsync(LabCluster lab, string constraint, int rounds, Func<string, Task> cut, Func<string, Task> heal)
    {
        await lab.Orch().EventuallyAsync("swarm update --dispatcher-heartbeat 2s");
        await using var database = await LabPostgres.DeployAsync(lab, "{copies: 1, every: 1h}", constraint, "{copies: 1, every: 1s}");
        for (var round = 0; round < rounds; round++)
        {
            await database.CopiedAsync();
            var former = await database.PrimaryAsync();
            database.Manager = former == "host1" ? "host2" : "host1";
            await Wait.SecondsAsync(RandomNumberGenerator.GetInt32(100) / 100.0); // any step of a copy
            await cut(former);
            await database.PrimaryAsync(except: former);
            await database.AcceptReportedGapAsync();
            await database.WritesAsync();

            await heal(former);
            var kept = await database.UntilAsync(
                "the former data is kept", one => one.Volume.FormerCopies is [{ Kind: FormerCopyKind.Diverged, KeptAs: not null }]);
            foreach (var one in kept)
                await lab.Orch(former).RunAsync($"volume rm --force {one.Volume.FormerCopies[0].KeptAs}");
        }
        await database.CheckAsync();
    }
}
