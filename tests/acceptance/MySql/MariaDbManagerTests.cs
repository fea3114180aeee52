using System.Collections.Concurrent;
using System.Globalization;
using System.Security.Cryptography;

namespace Orchestrator.Tests.Acceptance.MySql;

/// <summary>A daemon whose manager keeps its journal on MariaDB, as an operator runs it.</summary>
public sealed class MariaDbManagerTests : IClassFixture<MariaDbServer>
{
    /// <summary>ORCH_KILLS names another number. The development build takes seconds to start again.</summary>
    private static readonly int Kills = Environment.GetEnvironmentVariable("ORCH_KILLS") is { } wanted
        ? int.Parse(wanted, CultureInfo.InvariantCulture)
        : Environment.GetEnvironmentVariable("ORCH_BINARY") is null ? 6 : 10;

    private readonly MariaDbServer server;

    public MariaDbManagerTests(MariaDbServer server)
    {
        this.server = server;
        // Beside a release binary there is no sidecar but the development build's.
        Environment.SetEnvironmentVariable("PATH", $"{Environment.GetEnvironmentVariable("PATH")}:{AppContext.BaseDirectory}");
    }

    [Fact]
    public async Task A_manager_outlives_the_kill_of_its_sidecar_and_moves_to_sqlite_with_everything()
    {
        await using var host = await OrchHost.StartAsync();
        await RestartAsync(host, "one");
        (await host.OrchAsync("swarm", "init", "--advertise-addr", host.Address)).Succeeded();
        var before = await WriteAsync(host, "before");
        var sidecar = SidecarProcesses.Find(host.Root)!;
        sidecar.Kill();
        var after = await WriteAsync(host, "after");
        sidecar = SidecarProcesses.Find(host.Root)!;
        await host.StopDaemonAsync();
        await sidecar.WaitForExitAsync(); // it ends with its manager
        var copied =
            (await host.OrchAsync("swarm", "journal", "copy", Uri("one"), "sqlite", "--data-root", Path.Combine(host.Root, "data")))
            .Succeeded().Output;
        Assert.Contains("start the daemon without --journal", copied, StringComparison.Ordinal);
        await host.StartDaemonAsync();
        Assert.Empty(new[] { before, after }.Except(await NamesAsync(host)));
    }

    [Fact]
    public async Task Three_managers_lose_nothing_while_daemons_sidecars_and_the_server_are_killed_under_load()
    {
        await using var world = await ClusterWorld.StartAsync(3);
        for (var i = 0; i < 3; i++)
            await RestartAsync(world[i], $"m{i}");
        (await world[0].OrchAsync("swarm", "init")).Succeeded();
        (await world.JoinAsync(1, "manager")).Succeeded();
        (await world.JoinAsync(2, "manager")).Succeeded();
        using var stop = new CancellationTokenSource();
        var acknowledged = new ConcurrentQueue<string>();
        var load = Task.WhenAll(world.Hosts.Select((host, i) => LoadAsync(host, i, acknowledged, stop.Token)));
        for (var kill = 0; kill < Kills; kill++)
        {
            await Task.Delay(TimeSpan.FromMilliseconds(RandomNumberGenerator.GetInt32(1500)), TimeProvider.System);
            var victim = kill % 3;
            if (kill % 5 == 4)
            {
                server.Crash();
                server.Start();
            }
            else if (kill % 2 == 0)
            {
                SidecarProcesses.Find(world[victim].Root)?.Kill();
            }
            else
            {
                await world[victim].KillDaemonAsync();
                await world[victim].StartDaemonAsync($"--journal '{Uri($"m{victim}")}'");
            }

            var before = acknowledged.Count;
            await Shell.EventuallyAsync("writes after a kill", () => Task.FromResult(acknowledged.Count), now => now >= before + 3);
        }

        stop.Cancel();
        await load;
        TestContext.Current.SendDiagnosticMessage($"{acknowledged.Count} writes were acknowledged");
        foreach (var host in world.Hosts)
            await Shell.EventuallyAsync("all acknowledged writes", () => NamesAsync(host), names => !acknowledged.Except(names).Any());
    }

    [Fact]
    public async Task A_manager_pauses_while_its_server_is_down_and_its_daemon_goes_on()
    {
        await using var host = await OrchHost.StartAsync();
        await RestartAsync(host, "rests");
        (await host.OrchAsync("swarm", "init", "--advertise-addr", host.Address)).Succeeded();
        var before = await WriteAsync(host, "before");
        server.Crash();
        try
        {
            // The write waits for a minute, and then the manager gives up.
            var lost = await host.ClientAsync("orch", "text", "config", "create", "lost", "-");
            Assert.Contains("check its database server", lost.Error, StringComparison.Ordinal);
            await PausesAsync(host);
            await RestartAsync(host, "rests");
            await PausesAsync(host);
        }
        finally
        {
            server.Start();
        }

        await Shell.EventuallyAsync("the manager's return", () => NamesAsync(host), names => names.Contains(before));
        await WriteAsync(host, "after");
    }

    private static async Task PausesAsync(OrchHost host)
    {
        var refused = await Shell.EventuallyAsync("a manager that rests", () => host.OrchAsync("config", "ls"),
            r => r.Error.Contains("This manager is paused, and restarts automatically", StringComparison.Ordinal));
        Assert.Contains("check its database server", refused.Error, StringComparison.Ordinal);
        (await host.OrchAsync("ps")).Succeeded();
    }

    private string Uri(string database) => server.Uri.Replace("/journal?", $"/{database}?", StringComparison.Ordinal);

    private async Task RestartAsync(OrchHost host, string database)
    {
        await host.StopDaemonAsync();
        await host.StartDaemonAsync($"--journal '{Uri(database)}'");
    }

    private static async Task LoadAsync(OrchHost host, int writer, ConcurrentQueue<string> acknowledged, CancellationToken stop)
    {
        for (var n = 0; !stop.IsCancellationRequested; n++)
        {
            var name = $"c{writer}-{n}";
            if ((await host.ClientAsync("orch", "text", "config", "create", name, "-")).ExitCode == 0)
                acknowledged.Enqueue(name);
            else // a restarting manager needs the CPU
                await Task.Delay(TimeSpan.FromMilliseconds(200), TimeProvider.System, CancellationToken.None);
        }
    }

    private static async Task<string> WriteAsync(OrchHost host, string name)
    {
        (await host.ClientAsync("orch", "text", "config", "create", name, "-")).Succeeded();
        return name;
    }

    private static async Task<string[]> NamesAsync(OrchHost host) =>
        (await host.OrchAsync("config", "ls", "--format", "{{.Name}}")).Output.Split('\n');
}
