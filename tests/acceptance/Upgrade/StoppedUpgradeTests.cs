using Orchestrator.Shared.Model.Formats;
using Orchestrator.Tests.Acceptance.Volumes;

namespace Orchestrator.Tests.Acceptance.Upgrade;

/// <summary>
/// The upgrade without a mixed cluster, which is the way from a release before the last one. It uses only features of 0.13.0, so
/// <c>ORCH_RELEASED_BINARY</c> may name that release or a later one.
/// </summary>
public sealed class StoppedUpgradeTests
{
    private const string Image = "postgres:17";
    private const string Query = "exec app_db psql -qXAt -U app -d postgres -c";
    private const string ListFiles =
        "exec app_files sh -ec 'cd /files; find . -type f | sort | xargs sha256sum; find . | sort | xargs stat -c \"%N %u:%g %a %h\"'";

    private const string Stack = $$"""
        services:
          db:
            image: {{Image}}
            environment: {POSTGRES_USER: app, POSTGRES_DB: postgres, POSTGRES_HOST_AUTH_METHOD: trust}
            healthcheck: {test: [CMD, pg_isready, -qh, 127.0.0.1], interval: 1h, start_period: 5m, start_interval: 1s}
            ports: ["5432:5432"]
            volumes: [rows:/var/lib/postgresql/data]
            deploy: {update_config: {monitor: 1s} }
          files:
            {image: "busybox:latest", init: true, command: [sleep, 1d], volumes: [files:/files], deploy: {update_config: {monitor: 1s} } }
          agent:
            {image: "busybox:latest", init: true, command: [sleep, 1d], deploy: {mode: global, update_config: {monitor: 1s} } }
        volumes:
          rows: {x-orch: {copies: 1, every: 5s} }
          files: {x-orch: {copies: 1, every: 5s} }
        """;

    [Fact]
    public async Task A_cluster_whose_daemons_all_stop_for_the_upgrade_loses_no_row_no_file_and_no_task()
    {
        await using var lab = await LabCluster.PlanAsync();
        var (released, today) = (await DeployAsync(lab), lab.Orch());
        var (files, tasks) = (await released.RunAsync(ListFiles), await ListTasksAsync(lab, ReleasedBinary.Path));
        var writer = new RowWriter(lab);
        try
        {
            await AwaitRowsAsync(writer);
            await Task.WhenAll(lab.Hosts.Select(host => StopDaemonAsync(lab, host)));
            await lab.CrashDaemonsAsync([.. lab.Hosts]); // they have stopped, so this only starts them, all at once
            var version = await today.RunAsync("version --format {{.Client.Version}}");
            await today.EventuallyAsync("node ls --format {{.Status}},{{.EngineVersion}}", $@"^(Ready,{version}\s*){{3}}$");
            await AwaitRowsAsync(writer);
        }
        finally
        {
            await writer.StopAsync();
        }

        // A task that starts after the upgrade shows that every agent has compared its containers with its assignments.
        await today.RunAsync("service create --quiet --name probe --mode global-job busybox:latest true");
        await today.RunAsync("service rm probe");
        Assert.Equal(tasks, await ListTasksAsync(lab, OrchBinary.Path));
        Assert.Single(writer.Rows.DistinctBy(row => row.ServerStartedAt));

        // Only new tasks show that today's daemons find the volumes.
        var restart = today.With("service update --quiet --force");
        await Task.WhenAll(restart.RunAsync("app_db"), restart.RunAsync("app_files"));
        Assert.Empty(writer.Rows.Select(row => row.Id).Except(await today.LinesAsync($"{Query} 'select id from rows'")));
        Assert.Equal(files, await today.RunAsync(ListFiles));
    }

    /// <summary>Returns the released client.</summary>
    private static async Task<CommandRunner> DeployAsync(LabCluster lab)
    {
        var orch = Client(lab, ReleasedBinary.Path, "host1");
        await lab.Control(ReleasedBinary.Path, "up").RunAsync("3 --managers 3");
        var archive = await new CommandRunner([Checkout.At("scripts/test/images/make")]).RunAsync(Image);
        await lab.Control(ReleasedBinary.Path, "load").RunAsync($"'{archive}'");
        await orch.WithInput(Stack).RunAsync("stack deploy --quiet --resolve-image never -c - app");
        await orch.RunAsync($"{Query} 'create table rows (id uuid default gen_random_uuid(), at timestamptz default now())'");
        await orch.RunAsync("exec app_files sh -ec 'cd /files; mkdir photos; "
            + "for n in $(seq 20); do head -c ${n}0000 /dev/urandom >photos/$n; done; "
            + "chown 33:33 photos/1; chmod 600 photos/1; ln photos/1 hard; ln -s photos/2 soft'");
        await orch.EventuallyAsync("volume ls", @"( 1/1 \(.*){2}");
        return orch;
    }

    private static CommandRunner Client(LabCluster lab, string program, string host) => new([program, "-H", $"unix://{lab.Socket(host)}"]);

    /// <summary>All tasks that the managers know, and the process of each running container.</summary>
    private static async Task<List<string>> ListTasksAsync(LabCluster lab, string program)
    {
        List<string> found = [.. await Client(lab, program, "host1").LinesAsync("stack ps --format {{.ID}},{{.DesiredState}} app")];
        foreach (var orch in lab.Hosts.Select(host => Client(lab, program, host)))
        {
            var containers = string.Join(' ', await orch.LinesAsync("ps --quiet --filter name=app_"));
            found.AddRange(await orch.LinesAsync($"inspect --format {{{{.Id}}}},{{{{.State.Pid}}}} {containers}"));
        }

        return [.. found.Order(StringComparer.Ordinal)];
    }

    private static Task<int> AwaitRowsAsync(RowWriter writer)
    {
        var wanted = writer.Rows.Count + 100;
        return Shell.EventuallyAsync("new rows", () => Task.FromResult(writer.Rows.Count), count => count >= wanted, Wait.Timeout);
    }

    /// <summary>The lab has no command that leaves a daemon stopped. The signal is that of <c>systemctl stop</c>.</summary>
    private static async Task StopDaemonAsync(LabCluster lab, string host)
    {
        var daemon = lab.State.Host(host).Daemon!;
        Assert.True(await daemon.EndAsync(Signals.Terminate, Wait.Timeout, TimeProvider.System, TestContext.Current.CancellationToken));
    }
}
