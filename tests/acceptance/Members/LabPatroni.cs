namespace Orchestrator.Tests.Acceptance.Members;

/// <summary><c>examples/stacks/postgres-ha.yml</c> as the stack <c>pg</c>, and another stack that inserts orders from every host.</summary>
internal sealed class LabPatroni(LabCluster lab, ScratchFolder work, ITestOutputHelper output)
{
    private const string Example = "examples/stacks/postgres-ha.yml";

    internal OrderLog Orders { get; } = new(work.At("orders"));

    /// <summary>The active nodes.</summary>
    internal List<string> Hosts { get; } = ["host1", "host2", "host3"];

    internal CommandRunner Orch => lab.Orch(Hosts[0]);

    internal CommandRunner Sql => Orch.With("exec pg_admin as-admin psql -qAt -v ON_ERROR_STOP=1 -c");

    /// <summary>A fourth host is drained.</summary>
    internal async Task StartAsync()
    {
        await lab.LoadProgramsAsync("patroni");
        foreach (var host in lab.Hosts)
            await lab.Orch(host).RunAsync("image tag patroni:latest debian:12-slim");
        await Orch.EventuallyAsync("node ls --format {{.Status}}", @"^(Ready\s*)+$");
        foreach (var spare in lab.Hosts.Except(Hosts))
            await Orch.RunAsync($"node update --availability drain {spare}");
        await Orch.RunAsync("stack env set --generate pg DB_PASSWORD ADMIN_PASSWORD BACKUP_PASSWORD");
        await Orch.RunAsync($"stack env set pg BACKUP_TO={work.At("backups")}");
        await Orch.DeployFileAsync(Example, "pg");
        await Sql.RunAsync("'set role app; create table orders (id uuid primary key)'");

        Directory.CreateDirectory(work.At("orders"));
        File.Copy(Checkout.At("tests/acceptance/Members/orders.py"), work.At("orders.py"));
        var password = await Orch.RunAsync("exec pg_postgres.1 cat /run/secrets/db_password");
        await Orch.RunAsync(
            "service create --quiet --name shop --mode global --init --network pg_default --env NODE={{.Node.Hostname}} "
            + $"--env PGPASSWORD={password} --mount type=bind,source={work.Path},target=/work patroni:latest python3 /work/orders.py");
        await SettleAsync();
    }

    /// <summary>Replaces every task, as a new image does.</summary>
    internal Task UpdateAsync() => (Orch with { Timeout = 2 * Wait.Timeout }).WithInput("""
        x-new: &new {environment: [VERSION=2]}
        services: {db: *new, postgres: *new, etcd: *new, admin: *new}
        """).DeployFileAsync(Example, "-c - pg");

    /// <summary>The leader's host.</summary>
    internal Task<string> LeaderAsync() => FindHostAsync("select inet_server_addr()");

    /// <summary>The host of the member whose address the query returns.</summary>
    internal async Task<string> FindHostAsync(string query)
    {
        var address = await Sql.EventuallyAsync($"\"{query}\"");
        var task = (await lab.LiveTasksAsync(Hosts[0]))
            .Single(one => one.NetworksAttachments.Any(network => network.Addresses[0].Split('/')[0] == address));
        return await Orch.RunAsync($"node inspect --format {{{{.Description.Hostname}}}} {task.NodeId}");
    }

    /// <summary>Runs a step, waits until all members are back, and looks for every acknowledged order in the database.</summary>
    /// <param name="failed">The host whose own clients the step cuts off.</param>
    /// <returns>The longest time without a commit, in seconds.</returns>
    internal async Task<double> MeasureAsync(string name, string? failed, Func<Task> step)
    {
        var began = OrderLog.Now;
        await step();
        await SettleAsync();
        var acknowledged = Orders.Read().Select(order => order.Id).ToList();
        var lost = acknowledged.Except((await Sql.EventuallyAsync("'select id from orders'")).Split('\n')).ToList();
        var pause = Orders.LongestPause(began);
        output.WriteLine($"{name}: {lost.Count} of {acknowledged.Count} orders lost, {pause:F1} s without a commit, "
            + $"{Orders.LongestWait(began, failed):F1} s for the slowest connection");
        Assert.Empty(lost);
        return pause;
    }

    private async Task SettleAsync()
    {
        await Wait.UntilAsync(async () =>
        {
            await Sql.ShowsAsync("\"select sync_state from pg_stat_replication where state = 'streaming' order by 1\"", "^async\nsync$");
            await Orch.ShowsAsync("exec pg_admin curl -fsS postgres-1:8008/cluster", "sync_standby");
            await Orch.RunAsync("exec pg_admin etcdctl --endpoints etcd-1:2379,etcd-2:2379,etcd-3:2379 endpoint health");
            await Orch.ShowsAsync("stack services pg --format {{.Replicas}}", @"^((\d)/\2( \(.*\))?\s*){4}$");
        });
        await Orders.ProgressAsync(Hosts);
    }
}
