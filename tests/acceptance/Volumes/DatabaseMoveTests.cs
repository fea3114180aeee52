using System.Security.Cryptography;

namespace Orchestrator.Tests.Acceptance.Volumes;

/// <summary>PostgreSQL without standby copies: its two volumes follow its task.</summary>
public sealed class DatabaseMoveTests
{
    [Fact]
    public async Task No_row_is_lost_in_updates_drains_and_moves_with_power_cuts()
    {
        await using var lab = await LabCluster.UpAsync(3);
        await using var disks = await LabDisks.AttachAsync(lab);
        await lab.RolesAsync();
        await using var database = await LabPostgres.DeployAsync(lab, "{}");
        for (var round = 0; round < LabPostgres.Rounds(1); round++)
        {
            await lab.Orch().RunAsync($"service update --quiet --no-resolve-image --env-add ROUND={round} {LabPostgres.Service}");
            await database.WritesAsync();
            var drained = await database.PrimaryAsync();
            await lab.Orch().RunAsync($"node update --availability drain {drained}");
            await database.PrimaryAsync(except: drained);
            await database.WritesAsync();
            await lab.Orch().RunAsync($"node update --availability active {drained}");
        }

        for (var round = 0; round < LabPostgres.Rounds(2); round++)
        {
            var source = await database.PrimaryAsync();
            var target = lab.Hosts.Where(host => host != source).ElementAt(RandomNumberGenerator.GetInt32(2));
            string[][] victims = [[.. lab.Hosts], [source], [target], [(await lab.RolesAsync()).Leader]];
            await lab.Orch().EventuallyAsync($"volume move --detach --rate 10MB {LabPostgres.Data} {target}");

            // One of three cuts comes in the stop or just after it, the others in the copy ahead.
            if (round % 3 == 0)
                await database.UntilAsync("the stop", one => one.Volume.Move?.IsFinal ?? one.Names[one.Volume.Primary.Value] == target);
            else
                await Wait.SecondsAsync(RandomNumberGenerator.GetInt32(20) / 10.0);
            await disks.PowerOffAsync(victims[round % 4]);
            await disks.PowerOnAsync(victims[round % 4]);
            await database.PrimaryAsync(except: source);
            await database.WritesAsync();
        }
        await database.CheckAsync();
    }
}
