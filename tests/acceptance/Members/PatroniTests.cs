using System.Security.Cryptography;
using Orchestrator.Tests.Acceptance.Volumes;

namespace Orchestrator.Tests.Acceptance.Members;

/// <summary><c>examples/stacks/postgres-ha.yml</c> under orders. Each step ends with all members back and all orders present.</summary>
public sealed class PatroniTests(ITestOutputHelper output)
{
    private const double FailoverSeconds = 30, SwitchoverSeconds = 5;

    [Fact]
    public Task Power_cuts_of_the_leader_lose_no_order_and_need_nobody() => RunAsync(3, async (_, disks, database) =>
    {
        List<double> pauses = [];
        for (var round = 1; round <= LabPostgres.Rounds(2); round++)
        {
            var host = await database.LeaderAsync();
            await Wait.SecondsAsync(RandomNumberGenerator.GetInt32(100) / 100.0); // any step of Patroni's loop
            pauses.Add(await database.MeasureAsync($"power cut {round}, of {host}", host, async () =>
            {
                await disks.PowerOffAsync(host);
                await database.Orders.ProgressAsync(database.Hosts.Except([host]));
                await disks.PowerOnAsync(host);
            }));
        }
        Assert.InRange(pauses.Max(), 0, FailoverSeconds);
    });

    [Fact]
    public Task A_partition_and_a_power_cut_of_all_nodes_lose_no_order() => RunAsync(3, async (lab, disks, database) =>
    {
        List<double> pauses = [];
        for (var round = 1; round <= LabPostgres.Rounds(2); round++)
        {
            var host = await database.LeaderAsync();
            pauses.Add(await database.MeasureAsync($"partition {round}, of {host}", host, async () =>
            {
                await lab.CutAsync(host);
                await database.Orders.ProgressAsync(database.Hosts.Except([host]));
                await lab.HealAsync(host);
            }));
        }
        await database.MeasureAsync("power cut of all nodes", null, async () =>
        {
            await disks.PowerOffAsync([.. lab.Hosts]);
            await disks.PowerOnAsync([.. lab.Hosts]);
        });
        Assert.InRange(pauses.Max(), 0, FailoverSeconds);
    });

    [Fact]
    public Task An_update_a_reboot_and_drains_switch_over_first() => RunAsync(4, async (lab, _, database) =>
    {
        List<double> pauses = [await database.MeasureAsync("rolling update", null, database.UpdateAsync)];

        var host = await database.LeaderAsync();
        pauses.Add(await database.MeasureAsync("reboot of the leader", host, async () =>
        {
            await lab.ShutDownAsync(host);
            await database.Orders.ProgressAsync(database.Hosts.Except([host]));
            await lab.PowerOnAsync(host);
        }));

        host = await database.LeaderAsync();
        pauses.Add(await database.MeasureAsync("drain without a spare node", host, async () =>
        {
            await DrainAsync(database, host);
            await database.Orch.RunAsync($"node update --availability active {host}");
        }));

        host = await database.LeaderAsync();
        await database.Orch.RunAsync("node update --availability active host4");
        pauses.Add(await database.MeasureAsync("drain to a spare node", host, async () =>
        {
            await DrainAsync(database, host);
            database.Hosts.Remove(host);
            database.Hosts.Add("host4");
        }));
        Assert.InRange(pauses.Max(), 0, SwitchoverSeconds);
    });

    [Fact]
    public Task A_new_node_gets_the_members_of_a_lost_one_and_a_backup_is_restored() => RunAsync(4, async (_, disks, database) =>
    {
        await database.Sql.RunAsync("'set role app; create table prices as select 7 as cents'");
        await database.Orch.RunAsync("volume backup pg_backup");
        var host = await database.LeaderAsync();
        var volumes = await database.Orch.LinesAsync($"node ps {host} --filter desired-state=running --format {{{{.Name}}}}");
        await database.MeasureAsync("replacement of the leader's node", host, async () =>
        {
            await disks.PowerOffAsync(host);
            database.Hosts.Remove(host);
            await database.Orders.ProgressAsync(database.Hosts);
            await database.Orch.EventuallyAsync($"node demote {host}");
            await database.Orch.EventuallyAsync($"node rm --force {host}");
            await database.Orch.RunAsync("node update --availability active host4");
            database.Hosts.Add("host4");
            foreach (var task in volumes.Where(name => name.Split('.')[0] is "pg_etcd" or "pg_postgres"))
                await database.Orch.RunAsync($"volume abandon --force {task.Replace('.', '-')}");
        });

        await database.Sql.RunAsync("'drop table prices'");
        var orch = string.Join(' ', database.Orch.Prefix);
        var restore = $"{orch} exec -i pg_admin as-admin pg_restore -d app --clean --if-exists --single-transaction";
        await CommandRunner.Machine.RefusedAsync($"sh -c '{orch} volume cat pg_backup latest | head -c -20 | {restore}'", "end of file");
        await database.Sql.RefusedAsync("'table prices'", "does not exist");
        await CommandRunner.Machine.RunAsync($"sh -c '{orch} volume cat pg_backup latest | {restore}'");
        await database.Sql.ShowsAsync("'set role app; table prices'", "^7$");
        await database.Orders.ProgressAsync(database.Hosts);
    });

    [Fact]
    public Task A_standby_that_needs_deleted_WAL_copies_the_leader() => RunAsync(3, async (lab, disks, database) =>
    {
        await database.Orch.RunAsync("exec pg_postgres.1 patronictl edit-config --force --pg wal_keep_size=16MB");
        var host = await database.LeaderAsync();
        var away = await database.FindHostAsync("select client_addr from pg_stat_replication where sync_state = 'sync'");
        var pause = await database.MeasureAsync("long power cut of the synchronous standby", away, async () =>
        {
            await disks.PowerOffAsync(away);
            var sql = lab.Orch(host).With("exec pg_admin as-admin psql -qAtc");
            await sql.EventuallyAsync("'select count(*) from pg_replication_slots'", "^1$");
            for (var segment = 0; segment < 4; segment++)
                await sql.RunAsync("'select pg_switch_wal(); checkpoint'");
            await disks.PowerOnAsync(away);
        });
        await database.Orch.ShowsAsync("service logs pg_postgres", "no longer has the WAL");
        Assert.InRange(pause, 0, FailoverSeconds);
    });

    [Fact]
    public Task An_application_reaches_only_the_database_and_only_with_its_password() => RunAsync(3, async (_, _, database) =>
    {
        var client = database.Orch.With("service run shop --");
        const string Psql = "/usr/lib/postgresql/15/bin/psql -wAt -h pg_db";
        await client.ShowsAsync($"{Psql} -U app -c 'select rolsuper from pg_roles where rolname = user'", "^f$");
        await client.RefusedAsync($"{Psql} -U postgres -c 'select 1'", "password authentication failed");
        await client.RefusedAsync($"env -u PGPASSWORD {Psql} -U app -c 'select 1'", "no password supplied");
        foreach (var (task, port) in new[] { ("pg_postgres.1", 8008), ("pg_etcd.1", 2379) })
        {
            var request = $"curl -sS --max-time 3 {await database.Orch.RunAsync($"exec {task} hostname -i")}:{port}/health";
            await database.Orch.RunAsync($"exec pg_admin {request}");
            await client.RefusedAsync(request, @"curl: \((7|28)\)");
        }
        await database.Orch.RefusedAsync("exec pg_admin curl -fsS -X POST postgres-1:8008/restart", "401");
    });

    private static async Task DrainAsync(LabPatroni database, string host)
    {
        await database.Orch.RunAsync($"node update --availability drain {host}");
        await Wait.UntilAsync(async () =>
            Assert.DoesNotContain("Running", await database.Orch.RunAsync($"node ps {host} --format {{{{.CurrentState}}}}")));
    }

    private async Task RunAsync(int hosts, Func<LabCluster, LabDisks, LabPatroni, Task> test)
    {
        using var work = new ScratchFolder();
        await using var lab = await LabCluster.UpAsync(hosts);
        await using var disks = await LabDisks.AttachAsync(lab);
        var database = new LabPatroni(lab, work, output);
        try
        {
            await database.StartAsync();
            await test(lab, disks, database);
        }
        catch
        {
            foreach (var command in new[] { "stack ps pg", "service logs -t --tail 300 pg_postgres", "service logs -t --tail 20 pg_etcd" })
                output.WriteLine($"{await database.Orch.TryAsync(command)}");
            throw;
        }
    }
}
