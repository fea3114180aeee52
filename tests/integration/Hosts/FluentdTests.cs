using Orchestrator.Runtime.Logs;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Worker.Engine.Containers;

namespace Orchestrator.Tests.Integration.Hosts;

public sealed class FluentdTests
{
    [Fact]
    public async Task A_line_that_Fluentd_did_not_confirm_is_sent_again()
    {
        await using var world = await HostWorld.StartAsync();
        var port = FreePorts.Next();
        // Nobody listens yet: the container runs all the same.
        var request = HostWorld.Script(
            "i=0; while [ $i -lt 200 ]; do i=$((i+1)); echo line $i; done; echo wrong >&2",
            Log(("fluentd-address", $"127.0.0.1:{port}"), ("fluentd-request-ack", "true"), ("fluentd-retry-wait", "50ms"),
                ("fluentd-sub-second-precision", "true"), ("tag", "docker.{{.Name}}"), ("labels", "tier"), ("env", "STAGE")));
        var labels = new Dictionary<string, string> { ["tier"] = "front" };
        var id = await world.RunAsync(request with { Labels = labels, Env = ["STAGE=test"] });
        await world.EndAsync(id);

        using var server = new ForwardServer(port, e => e.Connection > 1 || e.Fields["log"] != "line 7");
        await server.UntilAsync(202);
        var (name, events) = (world.Containers.Inspect(id).Name, server.Events);
        Assert.Equal(
            [.. Enumerable.Range(1, 7), .. Enumerable.Range(7, 194)],
            events.Where(e => e.Fields["source"] == "stdout").Select(e => int.Parse(e.Fields["log"]["line ".Length..])));
        Assert.Equal(
            [(1, events[6].Chunk), (2, events[6].Chunk)],
            events.Where(e => e.Fields["log"] == "line 7").Select(e => (e.Connection, e.Chunk)));
        Assert.Equal(201, events.Select(e => e.Chunk).Distinct().Count());
        var error = Assert.Single(events, e => e.Fields["source"] == "stderr");
        Assert.Equal(
            new SortedDictionary<string, string>
            {
                ["container_id"] = id, ["container_name"] = name, ["source"] = "stderr", ["log"] = "wrong", ["tier"] = "front",
                ["STAGE"] = "test",
            },
            new SortedDictionary<string, string>(error.Fields.ToDictionary()));
        Assert.Equal($"docker.{name[1..]}", error.Tag);
        Assert.Equal((await RecordsAsync(world, id)).Single(r => r.Stream == "stderr").Time, error.Time); // the local copy
    }

    [Fact]
    public async Task Long_lines_come_in_numbered_fragments()
    {
        await using var world = await HostWorld.StartAsync();
        var port = FreePorts.Next();
        using var server = new ForwardServer(port, _ => true);
        await world.RunAsync(HostWorld.Script($"head -c {LogRecordLimits.MaxChunkSize + 3} /dev/zero | tr '\\0' x; echo; printf end",
            Log(("fluentd-address", $"tcp://127.0.0.1:{port}"))));
        await server.UntilAsync(3);
        Assert.Equal(
            [(LogRecordLimits.MaxChunkSize, "1 false"), (3, "2 true"), (3, " ")],
            server.Events.Select(e => (e.Fields["log"].Length,
                $"{e.Fields.GetValueOrDefault("partial_ordinal")} {e.Fields.GetValueOrDefault("partial_last")}")));
        Assert.IsType<long>(server.Events[0].Time);
    }

    [Fact]
    public async Task A_missing_socket_is_named_at_the_start_unless_it_may_come_later()
    {
        await using var world = await HostWorld.StartAsync();
        var address = ("fluentd-address", $"unix://{world.Root}/fluentd.sock");
        var missing = await world.Containers.CreateAsync(HostWorld.Script("true", Log(address)), null, HostWorld.Soon);
        var failure = await Assert.ThrowsAsync<ContainerStartException>(() => world.Containers.StartAsync(missing.Id, HostWorld.Soon));
        Assert.Equal($"failed to initialize logging driver: no Fluentd listens on this host: there is no {world.Root}/fluentd.sock",
            failure.Message);
        var id = await world.RunAsync(HostWorld.Script("echo hello", Log(address, ("fluentd-async", "true"))));
        Assert.Equal(0, (await world.EndAsync(id)).ExitCode);
    }

    private static async Task<List<LogRecord>> RecordsAsync(HostWorld world, string id)
    {
        var records = new List<LogRecord>();
        await foreach (var record in world.Containers.ReadLogsAsync(id, new LogQuery { Stdout = true, Stderr = true }, HostWorld.Soon))
            records.Add(record);
        return records;
    }

    private static HostConfig Log(params (string Name, string Value)[] options) =>
        new() { LogConfig = new() { Type = "fluentd", Config = options.ToDictionary(o => o.Name, o => o.Value, StringComparer.Ordinal) } };
}
