using System.Security.Cryptography;
using System.Text.Json;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Tests.Acceptance.Volumes;

/// <summary>
/// A web service stores a file, and then a row with its name in PostgreSQL, about 30 times a second. Each service has a volume of its own.
/// <c>ORCH_TEST_ROUNDS</c> is the number of failovers and of backups.
/// </summary>
public sealed class StackInstantTests
{
    private const string Database = "shop_db", Uploads = "shop_uploads", Query = "psql -qXAt -U app -c 'select name from uploads' postgres";

    private const string Program = "while sleep 0.2; do { echo 'create table if not exists uploads (name text);'; "
        + "while read name </proc/sys/kernel/random/uuid && echo >/uploads/$$name; "
        + "do echo \"insert into uploads values ('$$name');\"; sleep 0.03; done; } | psql -qX -v ON_ERROR_STOP=1 -U app postgres; done";

    /// <param name="hosts">With three workers, the two volumes can fail over to different standbys.</param>
    [Theory]
    [InlineData(3, 1)]
    [InlineData(4, 1)]
    [InlineData(4, 2)]
    public async Task After_each_power_cut_every_row_has_its_file(int hosts, int copies)
    {
        using var folder = new ScratchFolder();
        await using var lab = await LabCluster.UpAsync(hosts, "--managers", "1");
        var orch = lab.Orch();
        await orch.EventuallyAsync("swarm update --dispatcher-heartbeat 2s");
        await DeployAsync(lab, folder, $"{{copies: {copies}, every: 2s}}", $"{{copies: {copies}, every: 3s}}");
        for (var round = 1; round <= LabPostgres.Rounds(2); round++)
        {
            var former = await MoveUploadsAsync(lab, host => host);
            await WaitForRowsAsync(orch);
            var since = TimeProvider.System.GetUtcNow();
            var copied = await UntilAsync(lab, "copies of one instant", both => both[0].Volume.NewestStandbyTime() > since
                && both[0].Volume.NewestStandbyTime() == both[1].Volume.NewestStandbyTime());
            await Wait.SecondsAsync(RandomNumberGenerator.GetInt32(200) / 100.0); // any step of a copy
            await lab.PowerOffAsync(former);
            var moved = await UntilAsync(lab, "the failover", both => both.All(one => one.Volume.IsActive && HostOf(one) != former));
            var gap = moved[1].Volume.Status.DataFrom - moved[0].Volume.Status.DataFrom;
            var rows = await WaitForRowsAsync(orch);
            var files = (await orch.EventuallyAsync("exec shop_web ls /uploads")).Split('\n');
            var standbys = copied.SelectMany(one => one.Volume.Standbys).Distinct().Count();
            Report($"failover {round} to {standbys} standbys", rows, files, gap);
            Assert.True(standbys > 1 ? gap >= TimeSpan.Zero : gap == TimeSpan.Zero, $"the files are {gap} newer than the rows");

            await lab.PowerOnAsync(former);
            var kept = await UntilAsync(
                lab, "the former data is kept", both => both.All(one => one.Volume.FormerCopies.All(copy => copy.KeptAs is not null)));
            foreach (var copy in kept.SelectMany(one => one.Volume.FormerCopies).Where(copy => copy.Kind == FormerCopyKind.Diverged))
                await orch.EventuallyAsync($"volume rm --force --node {copy.Node} {copy.KeptAs}");
        }
    }

    /// <summary>The later half of the backups has the volumes on different nodes. Each half ends with a scheduled one.</summary>
    [Fact]
    public async Task In_each_backup_of_the_stack_every_row_has_its_file()
    {
        using var folder = new ScratchFolder();
        await using var lab = await LabCluster.UpAsync(3, "--managers", "1");
        var settings = $$"""{backup: {to: {{folder.At("repository")}}, password: password, schedule: "* * * * *"} }""";
        await DeployAsync(lab, folder, settings, settings);
        var restic = CommandRunner.Machine.WithVariable("RESTIC_PASSWORD", LabPostgres.Password)
            .With($"restic --repo {folder.At("repository")} --no-cache --no-lock");
        foreach (var isOneNode in new[] { true, false })
        {
            await MoveUploadsAsync(lab, host => isOneNode ? host : VolumeLab.Other(host));
            await WaitForRowsAsync(lab.Orch());
            await UntilAsync(lab, "the database is found", both => both[0].Volume.Status.HasDatabase);
            var since = TimeProvider.System.GetUtcNow().AddSeconds(5);
            for (var round = 1; round <= (LabPostgres.Rounds(2) + 1) / 2; round++)
            {
                await lab.Orch().RunAsync("volume backup shop");
                var set = (await UntilAsync(lab, "the records", _ => true))[0].Volume.BackupSet;
                await CheckAsync($"backup {round}", await ListAsync(restic, $"set={set}"));
            }

            var scheduled = await Shell.EventuallyAsync("a scheduled backup", async () => (await ListAsync(restic, "orch"))
                .Where(one => !one.IsRequested && one.Time > since).GroupBy(one => one.Set).FirstOrDefault(set => set.Count() == 2),
                set => set is not null, TimeSpan.FromMinutes(4));
            await CheckAsync("scheduled backup", [.. scheduled!]);

            async Task CheckAsync(string what, List<Snapshot> set)
            {
                Assert.Equal([Database, Uploads], set.Select(one => one.Volume));
                Assert.Matches("^set=[0-9a-f]{12}$", set[0].Set);
                var files = (await restic.RunAsync($"ls {set[1].Id}")).Split('\n').Select(path => path.TrimStart('/')).ToArray();
                var rows = await ReadRowsAsync(lab.Orch(), restic, set[0].Id, folder.At(set[0].Id));
                Report($"{what} on {(isOneNode ? "one node" : "two nodes")}", rows, files, set[1].Time - set[0].Time);
                Assert.True(isOneNode ? set[1].Time == set[0].Time : set[1].Time > set[0].Time);
            }
        }
    }

    private static void Report(string what, string[] rows, string[] files, TimeSpan? gap)
    {
        var lacking = rows.Except(files).Count();
        TestContext.Current.TestOutputHelper?.WriteLine(
            $"{what}: {rows.Length} rows, {lacking} without a file; the files are {gap?.TotalSeconds:F3} s newer");
        Assert.Equal((true, 0), (rows.Length > 1, lacking));
    }

    private static async Task DeployAsync(LabCluster lab, ScratchFolder folder, string database, string uploads)
    {
        await File.WriteAllTextAsync(folder.At("password"), LabPostgres.Password);
        await lab.LoadProgramsAsync(LabPostgres.Image);
        await lab.DeployAsync("host1", "shop", $$"""
            services:
              db:
                image: {{LabPostgres.Image}}
                environment: {POSTGRES_USER: app, POSTGRES_HOST_AUTH_METHOD: trust, POSTGRES_INITDB_ARGS: --wal-segsize=1 --locale=C}
                volumes: [db:/var/lib/postgresql/data]
                deploy: &worker
                  restart_policy: {delay: 100ms}
                  placement: {constraints: [node.role==worker]}
              web:
                image: {{LabPostgres.Image}}
                init: true
                entrypoint: [sh, -c, {{JsonSerializer.Serialize(Program)}}]
                environment: {PGHOST: db, PGCONNECT_TIMEOUT: 2}
                stop_signal: SIGKILL
                volumes: [uploads:/uploads, {type: tmpfs, target: /var/lib/postgresql/data}]
                deploy: *worker
            volumes:
              db: {x-orch: {{database}} }
              uploads: {x-orch: {{uploads}} }
            secrets:
              password: {file: {{folder.At("password")}} }
            """, "--detach", "--resolve-image", "never");
    }

    /// <param name="choose">Gets the database's host.</param>
    private static async Task<string> MoveUploadsAsync(LabCluster lab, Func<string, string> choose)
    {
        var both = await UntilAsync(lab, "active volumes", all => all.All(one => one.Volume is { IsActive: true, Move: null }));
        var host = choose(HostOf(both[0]));
        if (HostOf(both[1]) != host)
            await lab.Orch().EventuallyAsync($"volume move {Uploads} {host}");
        await UntilAsync(lab, "the move", all => all[1].Volume is { IsActive: true, Move: null } && HostOf(all[1]) == host);
        return host;
    }

    /// <summary>Returns the rows, when the web service has added some.</summary>
    private static async Task<string[]> WaitForRowsAsync(CommandRunner orch)
    {
        async Task<string[]> ReadAsync() => (await orch.EventuallyAsync($"exec shop_db {Query}")).Split('\n');

        var before = (await ReadAsync()).Length;
        return await Shell.EventuallyAsync("new rows", ReadAsync, rows => rows.Length > before + 10, Wait.Timeout);
    }

    /// <summary>Starts PostgreSQL on the snapshot.</summary>
    private static async Task<string[]> ReadRowsAsync(CommandRunner orch, CommandRunner restic, string snapshot, string target)
    {
        await restic.RunAsync($"restore {snapshot} --target {target}");
        var server = await orch.RunAsync($"run --detach --volume {target}:/var/lib/postgresql/data {LabPostgres.Image}");
        var rows = await orch.EventuallyAsync($"exec {server} {Query}");
        await orch.RunAsync($"rm --force {server}");
        Directory.Delete(target, recursive: true);
        return rows.Split('\n');
    }

    private static async Task<List<Snapshot>> ListAsync(CommandRunner restic, string tag)
    {
        using var json = JsonDocument.Parse(await restic.RunAsync($"snapshots --json --tag {tag}"));
        return
        [
            .. from one in json.RootElement.EnumerateArray()
               let tags = one.GetProperty("tags").EnumerateArray().Select(item => item.ToString()).ToList()
               let volume = one.GetProperty("hostname").ToString()
               orderby volume
               select new Snapshot(
                   one.GetProperty("id").ToString(), volume, one.GetProperty("time").GetDateTimeOffset(),
                   tags.Find(item => item.StartsWith("set=", StringComparison.Ordinal)),
                   tags.Exists(item => item.StartsWith("requested=", StringComparison.Ordinal))),
        ];
    }

    /// <returns>The database's volume, and that of the uploads.</returns>
    private static async Task<VolumeOverview[]> UntilAsync(LabCluster lab, string what, Func<VolumeOverview[], bool> condition)
    {
        VolumeOverview[] both = [];
        await Wait.UntilAsync(async () =>
        {
            var all = await lab.ListAsync<VolumeOverview>("host1", "/orch/volumes");
            both = [.. all.Where(one => one.Volume.Name is Database or Uploads)];
            Assert.True(both.Length == 2 && condition(both), $"{what}: {string.Join('\n', both.SelectMany(one => one.Problems))}");
        });
        return both;
    }

    private static string HostOf(VolumeOverview overview) => overview.Names[overview.Volume.Primary.Value];

    private sealed record Snapshot(string Id, string Volume, DateTimeOffset Time, string? Set, bool IsRequested);
}
