using System.Diagnostics;
using System.Globalization;
using System.Text.Json;

namespace Orchestrator.Tests.Integration.Cluster;

/// <summary>
/// A cluster under every kind of host failure, while clients write versioned updates and check them. <c>ORCH_BINARY</c> names the binary
/// when it is not the tests' own.
/// </summary>
[Collection("labs")]
public sealed class TourTests(ITestOutputHelper output)
{
    private const string Stack = """
        services:
          web:
            image: busybox:latest
            command: ["httpd", "-f", "-p", "80"]
            stop_grace_period: 1s
            ports: ["8080:80"]
            deploy: {replicas: 4}
          worker:
            image: busybox:latest
            command: ["sleep", "1000"]
            stop_grace_period: 1s
            depends_on: [web]
            deploy: {replicas: 4}
        """;

    private static readonly string[] AllHosts = ["host1", "host2", "host3", "host4", "host5"];

    [Fact]
    public async Task Every_acknowledged_write_is_there_and_none_twice_whatever_happens_to_hosts()
    {
        await using var lab = await LabCluster.UpAsync(5, "--managers", "3");
        var file = Path.Combine(lab.Root, "shop.yml");
        await File.WriteAllTextAsync(file, Stack);
        (await lab.OrchAsync("host1", "stack", "deploy", "-c", file, "shop")).Succeeded();
        File.Delete(file);
        await SettledAsync(lab, "host1", 8);
        await SucceedAsync(lab, "host1", "swarm", "update", "--node-lost-after", "5s");
        await using var writers = await VersionedWriters.StartAsync(AllHosts.Take(3).Select(lab.Socket), configs: 3);

        var leader = await LeaderAsync(lab);
        await StepAsync(writers, $"leader {leader} cut off", async () =>
        {
            await lab.CutAsync(leader);
            await StateAsync(lab, Other(leader), leader, "down");
            await SettledAsync(lab, Other(leader), 8);
        });
        await StepAsync(writers, "healed", async () =>
        {
            await lab.HealAsync();
            await StateAsync(lab, Other(leader), leader, "ready");
        });
        await StepAsync(writers, "worker host5 cut off", async () =>
        {
            await lab.CutAsync("host5");
            await StateAsync(lab, "host1", "host5", "down");
            await SettledAsync(lab, "host1", 8);
        });
        await StepAsync(writers, "healed", async () =>
        {
            await lab.HealAsync();
            await StateAsync(lab, "host1", "host5", "ready");
        });
        leader = await LeaderAsync(lab);
        await StepAsync(writers, $"leader {leader} demoted, host4 promoted", async () =>
        {
            await SucceedAsync(lab, Other(leader), "node", "demote", leader);
            await ManagersAsync(lab, Other(leader), 2);
            await SucceedAsync(lab, Other(leader), "node", "promote", "host4");
            await ManagersAsync(lab, Other(leader), 3);
        });
        await StepAsync(writers, $"host4 demoted, {leader} promoted", async () =>
        {
            await SucceedAsync(lab, Other(leader), "node", "promote", leader);
            await ManagersAsync(lab, Other(leader), 4);
            await SucceedAsync(lab, Other(leader), "node", "demote", "host4");
            await ManagersAsync(lab, Other(leader), 3);
        });
        await StepAsync(writers, "host5 drained", async () =>
        {
            await SucceedAsync(lab, "host1", "node", "update", "--availability", "drain", "host5");
            await EventuallyAsync("nothing runs on host5",
                async () => await RunningAsync(lab, "host1", await IdAsync(lab, "host1", "host5")), running => running == 0);
            await SettledAsync(lab, "host1", 8);
            await SucceedAsync(lab, "host1", "node", "update", "--availability", "active", "host5");
        });
        await StepAsync(writers, "root certificate rotated", () => SucceedAsync(lab, "host2", "swarm", "ca", "--rotate"));
        await StepAsync(writers, "tokens rotated", async () =>
        {
            await SucceedAsync(lab, "host3", "swarm", "join-token", "--rotate", "worker");
            await SucceedAsync(lab, "host3", "swarm", "join-token", "--rotate", "manager");
        });
        foreach (var host in AllHosts)
            await StepAsync(writers, $"daemon of {host} restarted", () => lab.RestartDaemonsAsync(host));
        await SettledAsync(lab, "host1", 8);

        Assert.Empty(await writers.EndAsync());
        output.WriteLine(writers.ToString());
        Assert.True(writers.Acknowledged > 0);
    }

    [Fact]
    public async Task When_every_manager_is_killed_at_once_under_load_the_state_is_what_was_acknowledged()
    {
        var times = int.Parse(Environment.GetEnvironmentVariable("ORCH_KILLS") ?? "3", CultureInfo.InvariantCulture);
        await using var lab = await LabCluster.UpAsync(3, "--managers", "3");
        string[] hosts = ["host1", "host2", "host3"];
        await using var writers = await VersionedWriters.StartAsync(hosts.Select(lab.Socket), configs: 4);
        for (var time = 1; time <= times; time++)
        {
            var before = writers.Acknowledged;
            await EventuallyAsync("writes go on", () => Task.FromResult(writers.Acknowledged), now => now > before + 20);
            await StepAsync(writers, $"kill {time} of {times}", () => lab.CrashDaemonsAsync(hosts));
        }

        var last = writers.Acknowledged;
        await EventuallyAsync("writes go on", () => Task.FromResult(writers.Acknowledged), now => now > last + 20);
        Assert.Empty(await writers.EndAsync());
        output.WriteLine(writers.ToString());
    }

    [Fact]
    public async Task A_lost_quorum_is_reported_at_once_and_one_manager_goes_on_with_everything()
    {
        await using var lab = await LabCluster.UpAsync(4, "--managers", "3");
        (await lab.OrchAsync(
            "host1", "service", "create", "--detach", "--name", "web", "--replicas", "4", "busybox:latest", "sleep", "1000"))
            .Succeeded();
        await SettledAsync(lab, "host1", 4);
        (await lab.OrchAsync("host1", "config", "create", "kept", "/etc/hostname")).Succeeded();
        var before = await ContainersAsync(lab);

        await lab.PowerOffAsync("host2", "host3");
        var asked = Stopwatch.GetTimestamp();
        var refused = await lab.OrchAsync("host1", "config", "create", "lost", "/etc/hostname");
        output.WriteLine($"without a quorum, after {Stopwatch.GetElapsedTime(asked).TotalSeconds:F1} s: {refused.Error.Trim()}");
        Assert.NotEqual(0, refused.ExitCode);
        Assert.Contains("The swarm does not have a leader", refused.Error, StringComparison.Ordinal);
        Assert.Superset(before, await ContainersAsync(lab));

        asked = Stopwatch.GetTimestamp();
        await SucceedAsync(lab, "host1", "swarm", "init", "--force-new-cluster");
        (await lab.OrchAsync("host1", "config", "create", "after", "/etc/hostname")).Succeeded();
        output.WriteLine($"writes again {Stopwatch.GetElapsedTime(asked).TotalSeconds:F1} s after it was told to begin anew");
        var names = (await lab.GetAsync("host1", "/configs")).EnumerateArray()
            .Select(c => c.GetProperty("Spec").GetProperty("Name").GetString()).Order();
        // Refused while a leader still thought to lead, it may be in the log of the one that goes on: that is then what was said.
        var unknown = refused.Error.Contains("may or may not have been applied", StringComparison.Ordinal);
        Assert.Equal(["after", "kept"], names.Where(n => !unknown || n != "lost"));
        await SettledAsync(lab, "host1", 4);
        Assert.Superset(before, await ContainersAsync(lab)); // what ran on host1 and host4 was never stopped
    }

    private async Task StepAsync(VersionedWriters writers, string what, Func<Task> act)
    {
        writers.ForgetGaps();
        var before = writers.Acknowledged;
        var began = Stopwatch.GetTimestamp();
        await act();
        var took = Stopwatch.GetElapsedTime(began);
        var after = writers.Acknowledged;
        await EventuallyAsync("writes go on", () => Task.FromResult(writers.Acknowledged), now => now > after);
        output.WriteLine(string.Create(CultureInfo.InvariantCulture,
            $"{what}: took {took.TotalSeconds:F1} s, {writers.Acknowledged - before} writes acknowledged, longest gap {writers.MaxGap.TotalSeconds:F2} s"));
    }

    /// <summary>One of the first three hosts that is not the named one.</summary>
    private static string Other(string host) => host == "host1" ? "host2" : "host1";

    private static async Task<string> LeaderAsync(LabCluster lab) =>
        await EventuallyAsync("a leader", () => lab.LeaderAsync("host1"), leader => leader is not null) ?? "";

    /// <summary>Retries while managers elect a leader, which on a busy machine can take longer than a client's timeout.</summary>
    private static async Task SucceedAsync(LabCluster lab, string host, params string[] command) => (await EventuallyAsync(
        string.Join(' ', command), () => lab.OrchAsync(host, command), done =>
            !done.Error.Contains("The swarm does not have a leader", StringComparison.Ordinal))).Succeeded();

    private static Task StateAsync(LabCluster lab, string asked, string host, string state) =>
        EventuallyAsync(
            $"{host} is {state}", async () => await NodeAsync(lab, asked, host) is { ValueKind: JsonValueKind.Object } node
                ? node.GetProperty("Status").GetProperty("State").GetString()
                : null, now => now == state);

    private static Task ManagersAsync(LabCluster lab, string asked, int count) => EventuallyAsync(
        $"{count} managers", async () => Items(await lab.GetAsync(asked, "/nodes")).Count(n =>
            n.TryGetProperty("ManagerStatus", out var m) && m.GetProperty("Reachability").GetString() == "reachable"),
        now => now == count);

    /// <summary>Undefined while the asked host cannot say: it may just be back.</summary>
    private static async Task<JsonElement> NodeAsync(LabCluster lab, string asked, string host) =>
        Items(await lab.GetAsync(asked, "/nodes"))
            .FirstOrDefault(n => n.GetProperty("Description").GetProperty("Hostname").GetString() == host);

    private static async Task<string> IdAsync(LabCluster lab, string asked, string host) =>
        (await NodeAsync(lab, asked, host)).GetProperty("ID").GetString()!;

    /// <summary>So many tasks run and are meant to.</summary>
    private static Task SettledAsync(LabCluster lab, string asked, int tasks) =>
        EventuallyAsync($"{tasks} tasks run", () => RunningAsync(lab, asked, null), now => now == tasks);

    private static async Task<int> RunningAsync(LabCluster lab, string asked, string? node)
    {
        var nodes = Items(await lab.GetAsync(asked, "/nodes"))
            .Where(n => n.GetProperty("Status").GetProperty("State").GetString() == "ready")
            .Select(n => n.GetProperty("ID").GetString()).ToHashSet();
        return Items(await lab.GetAsync(asked, "/tasks")).Count(t => t.GetProperty("DesiredState").GetString() == "running"
            && t.GetProperty("Status").GetProperty("State").GetString() == "running"
            && t.GetProperty("NodeID").GetString() is var on && nodes.Contains(on) && (node is null || on == node));
    }

    private static IEnumerable<JsonElement> Items(JsonElement response) =>
        response.ValueKind == JsonValueKind.Array ? response.EnumerateArray() : [];

    /// <summary>Ids of the containers that run on the hosts that stay.</summary>
    private static async Task<HashSet<string>> ContainersAsync(LabCluster lab)
    {
        var ids = new HashSet<string>(StringComparer.Ordinal);
        foreach (var host in new[] { "host1", "host4" })
            ids.UnionWith(Items(await lab.GetAsync(host, "/containers/json")).Select(c => c.GetProperty("Id").GetString()!));
        return ids;
    }

    private static Task<T> EventuallyAsync<T>(string what, Func<Task<T>> ask, Func<T, bool> good) => Shell.EventuallyAsync(what, ask, good);
}
