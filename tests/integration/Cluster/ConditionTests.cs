using System.Net;
using Orchestrator.Runtime.Network;
using Orchestrator.Shim.Ports;

namespace Orchestrator.Tests.Integration.Cluster;

public sealed class ConditionTests
{
    [Fact]
    public async Task A_port_that_a_program_holds_on_a_worker_is_shown_everywhere_and_opened_when_the_program_goes()
    {
        await using var world = await ClusterWorld.StartAsync(managers: 1, workers: 1);
        await world.LoadBusyboxAsync();
        var (manager, worker, node) = (world[0], world[1], await world.NodeAsync(1));
        using var sockets = new HostSockets($"/proc/{worker.DaemonPid}/ns/net");
        using var holder = await sockets.BindAsync(PortProtocol.Tcp, IPAddress.Any, 8080);
        var sentence = $"(pid {Environment.ProcessId}); service web is not published there";

        (await manager.OrchAsync("service", "create", "-d", "--name", "web", "-p", "8080:80", "busybox", "httpd", "-f", "-h", "/etc"))
            .Succeeded();
        var listed = await Shell.EventuallyAsync(
            "the condition", () => manager.OrchAsync("node", "ls"), r => r.Output.Contains("PortConflict", StringComparison.Ordinal));
        string[] shown =
        [
            listed.Error,
            (await manager.OrchAsync("service", "update", "--label-add", "a=b", "web")).Succeeded().Error,
            (await manager.OrchAsync("node", "inspect", "--pretty", node)).Output,
            (await manager.OrchAsync("node", "inspect", "--format", "{{.Status.Message}}", node)).Output,
            (await manager.OrchAsync("info")).Error,
            (await worker.OrchAsync("info")).Error,
            (await manager.OrchAsync("top")).Output,
            (await manager.GetAsync("/orch/health")).GetProperty("Nodes").ToString(),
        ];
        Assert.All(shown, text => Assert.Contains(sentence, text, StringComparison.Ordinal));
        Assert.Equal("Ready\nReady\n", (await manager.OrchAsync("node", "ls", "--format", "{{.Status}}")).Output);
        Assert.Contains($"node_id=\"{node}\",type=\"PortConflict\"}} 1", await MetricsAsync(manager), StringComparison.Ordinal);
        Assert.Contains("orch_node_conditions{type=\"PortConflict\"} 1", await MetricsAsync(worker), StringComparison.Ordinal);

        holder.Dispose();
        await Shell.EventuallyAsync(
            "no condition", () => manager.OrchAsync("node", "ls"), r => !r.Output.Contains("PortConflict", StringComparison.Ordinal));
        await Shell.EventuallyAsync("an answer", () => worker.FetchInsideAsync("http://127.0.0.1:8080/hostname"), r => r.ExitCode == 0);
        var events = (await manager.OrchAsync("events", "--since", "1", "--until", Shell.Now, "--filter", "type=node")).Output;
        Assert.Matches("(?s)condition.raised=PortConflict.*condition.cleared=PortConflict", events);
    }

    [Fact]
    public async Task A_host_warns_of_an_unusable_address_a_full_disk_an_unreadable_record_and_refused_settings()
    {
        await using var world = await ClusterWorld.StartAsync(hosts: 2);
        var (first, second) = (world[0], world[1]);
        const string Warning = "WARNING: the advertised address 2001:db8::1 is not an address of this host";
        var begun = (await first.OrchAsync("swarm", "init", "--advertise-addr", "2001:db8::1")).Succeeded();
        Assert.Contains(Warning, begun.Error, StringComparison.Ordinal);
        (await first.OrchAsync("swarm", "leave", "--force")).Succeeded();
        Assert.Empty((await first.OrchAsync("swarm", "init", "--advertise-addr", first.Address)).Succeeded().Error);
        (await first.OrchAsync("swarm", "update", "--encrypt=false")).Succeeded(); // the second address is a public one

        await second.StopDaemonAsync();
        var settings = $"{second.Root}/daemon.json";
        await File.WriteAllTextAsync(settings, "{}", TestContext.Current.CancellationToken);
        (await second.InsideAsync("mount", "-t", "tmpfs", "-o", "size=20m", "small", $"{second.Root}/data")).Succeeded();
        await second.StartDaemonAsync($"--config-file {settings}");
        var joined = await second.OrchAsync(
            "swarm", "join", "--advertise-addr", "2001:db8::1", "--token", await world.TokenAsync("worker"), $"{first.Address}:2377");
        Assert.Contains(Warning, joined.Succeeded().Error, StringComparison.Ordinal);
        await File.WriteAllTextAsync(settings, "{", TestContext.Current.CancellationToken);
        (await second.InsideAsync("sh", "-ec", $"""
            cd {second.Root}/data; mkdir -p unreadable; touch unreadable/record; fallocate -l 19M filler; kill -HUP {second.DaemonPid}
            """)).Succeeded();
        string[] raised = ["AddressNotLocal", "DiskPressure", "RecordsUnreadable", "SettingsNotApplied"];
        await Shell.EventuallyAsync("the conditions", TypesAsync, types => raised.All(types.Contains));

        await File.WriteAllTextAsync(settings, "{}", TestContext.Current.CancellationToken);
        (await second.InsideAsync("sh", "-ec", $"cd {second.Root}/data; rm filler unreadable/record; kill -HUP {second.DaemonPid}"))
            .Succeeded();
        await Shell.EventuallyAsync("only the address", TypesAsync, types => raised.Intersect(types).SequenceEqual(raised[..1]));

        async Task<string[]> TypesAsync() =>
            (await first.OrchAsync("node", "ls", "--format", "{{.Conditions}}")).Output.Split(',', '\n');
    }

    private static async Task<string> MetricsAsync(OrchHost host) =>
        (await Shell.RunAsync("curl", ["-sS", "--unix-socket", host.Socket, "http://orch/metrics"])).Succeeded().Output;
}
